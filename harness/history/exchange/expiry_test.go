package exchange

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// twoWrites returns writes of the keys a and b. The invocation of the first has further fields.
func twoWrites(fields string) string {
	return fmt.Sprintf(`{:process 0 :type :invoke :f :write :key "a" :time 1 %s}
		{:process 0 :type :ok :f :write :time 2}
		{:process 0 :type :invoke :f :write :key "b" :value 1 :time 3}`, fields)
}

func TestExpiryIsFound(t *testing.T) {
	for fields, name := range map[string]string{
		`:value 1 :ttl 10`:                           "ttl",
		`:value 1 :ttlMillis 10`:                     "ttlMillis",
		`:value 1 :time-to-live "10s"`:               "time-to-live",
		`:value 1 :expires_at "2020-01-01T00:00:00"`: "expires_at",
		`:value 1 :expiration {:seconds 3}`:          "expiration",
		`:value 1 :exptime 3`:                        "exptime",
		`:value 1 :max-age 3`:                        "max-age",
		`:value 1 :PX 300`:                           "PX",
		`:value 1 :lease-id 7`:                       "lease-id",
		`:value 1 :opts {:cache {:ttl 1.5}}`:         "ttl",
		`:value 1 :args ["NX" "EX" "10"]`:            "EX",
		`:value {:v 1 :expire-after 10}`:             "expire-after",
		`:value [1 :ttl 10]`:                         "ttl",
	} {
		require.Equal(t, map[string]string{"a": name}, importText(t, twoWrites(fields)).Expiring, fields)
	}
}

func TestOtherFieldsAreNoExpiry(t *testing.T) {
	for _, field := range []string{
		":ttl nil", ":ttl 0", ":ttl -1", `:ttl "0s"`, ":expires :never", ":expires false", ":timeout 5", ":deadline 5",
		":throttle 5", ":settled 1", `:ex "IOException"`, ":expected 1", ":leaseholder 2", ":exception {:expired true}",
	} {
		require.Empty(t, importText(t, twoWrites(":value 1 "+field)).Expiring, field)
	}

	ignoring := Importer{Fields: &Fields{Ignore: []string{"ttl"}}}
	h, err := ignoring.Import(strings.NewReader(twoWrites(":value {:ttl 1} :ttl 1")), "h")
	require.NoError(t, err)
	require.Empty(t, h.Expiring)
}

func TestExpiryInTheHeaderAppliesToEveryKey(t *testing.T) {
	h := importText(t, `{"type":"history","version":1,"keys":["x","y"],"default_ttl":10}
		{"type":"invoke","process":0,"f":"write","key":"x","value":1,"time":1}`)
	require.Equal(t, map[string]string{"x": "default_ttl", "y": "default_ttl"}, h.Expiring)
}

func TestExpirySurvivesEveryFormat(t *testing.T) {
	h := importText(t, twoWrites(":value 1 :ttl 10"))
	for _, format := range []Format{Assay, JSONL, EDN} {
		var file bytes.Buffer
		require.NoError(t, Export(&file, h, format))
		require.Equal(t, h.Expiring, importText(t, file.String()).Expiring, format)

		_, err := Importer{}.Stream(&file, "h", history.Sink{Event: func(*history.Event) error { return nil }})
		require.ErrorIs(t, err, history.ErrNoStream, format)
	}
}
