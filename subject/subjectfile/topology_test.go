package subjectfile

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRedisClusterIsRecognized(t *testing.T) {
	for keys, want := range map[string]string{
		`command: redis-server --cluster-enabled yes`:          "redis, cluster",
		`command: redis-server --cluster-enabled no`:           "redis, standalone",
		`files: {/redis.conf: "dir /\ncluster-enabled yes\n"}`: "redis, cluster",
		`files: {/redis.conf: "# cluster-enabled yes\n"}`:      "redis, standalone",
	} {
		s := Must(t, write(t, "assay.yaml", "driver: redis\nroles: {db: {image: redis, "+keys+"}}"))
		assert.Equal(t, want, s.Settings[0].System.Name(), keys)
	}
}
