// Package kubernetes tests the manifests against the types of the Kubernetes API. It is a module
// of its own, so that assay does not depend on them.
package kubernetes

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// decode is as strict as the API server: case matters, and no field may be unknown or doubled.
func decode(document string, into any) error {
	data, err := yaml.YAMLToJSONStrict([]byte(document))
	if err != nil {
		return err
	}
	strict, err := json.UnmarshalStrict(data, into)
	return errors.Join(append(strict, err)...)
}

func documents(t *testing.T, file string) []string {
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return strings.Split(string(text), "---\n")
}

// jobIn returns the last document of a file.
func jobIn(t *testing.T, file string) batch.JobSpec {
	var job batch.Job
	all := documents(t, file)
	require.NoError(t, decode(all[len(all)-1], &job))
	require.Equal(t, batch.SchemeGroupVersion.WithKind("Job"), job.GroupVersionKind())
	require.Equal(t, core.RestartPolicyNever, job.Spec.Template.Spec.RestartPolicy)
	return job.Spec
}

func TestJobTellsStatusesApart(t *testing.T) {
	job := jobIn(t, "job.yaml")
	hunt := job.Template.Spec.Containers[0]
	require.Equal(t, batch.IndexedCompletion, *job.CompletionMode)
	require.Positive(t, *job.BackoffLimitPerIndex)
	require.Contains(t, hunt.Args, fmt.Sprintf("--shards=%d", *job.Completions))
	actions := map[int32]batch.PodFailurePolicyAction{}
	for _, rule := range job.PodFailurePolicy.Rules {
		if on := rule.OnExitCodes; on != nil {
			require.Equal(t, hunt.Name, *on.ContainerName)
			require.Equal(t, batch.PodFailurePolicyOnExitCodesOpIn, on.Operator)
			actions[on.Values[0]] = rule.Action
		}
	}
	require.Equal(t, map[int32]batch.PodFailurePolicyAction{
		1: batch.PodFailurePolicyActionFailJob, 2: batch.PodFailurePolicyActionFailIndex, 3: batch.PodFailurePolicyActionCount,
	}, actions)
}

func TestMergeReadsWhatShardsWrite(t *testing.T) {
	var claim core.PersistentVolumeClaim
	require.NoError(t, decode(documents(t, "job.yaml")[0], &claim))
	hunt, merge := jobIn(t, "job.yaml").Template.Spec, jobIn(t, "merge.yaml").Template.Spec
	require.Equal(t, claim.Name, hunt.Volumes[0].PersistentVolumeClaim.ClaimName)
	require.Equal(t, hunt.Volumes, merge.Volumes)
	require.Equal(t, hunt.Containers[0].Image, merge.Containers[0].Image)
	require.Contains(t, hunt.Containers[0].Args, "--out="+merge.Containers[0].Args[1])
}

func TestEachHuntHasItsOwnSeedAndDirectory(t *testing.T) {
	hunt := jobIn(t, "job.yaml").Template.Spec.Containers[0]
	merge := jobIn(t, "merge.yaml").Template.Spec.Containers[0]
	require.Subset(t, hunt.Args, []string{"--seed=$(SEED)", "--out=/results/$(SEED)/shards"})
	require.Equal(t, hunt.EnvFrom, merge.EnvFrom)

	create := "kubectl create configmap " + hunt.EnvFrom[0].ConfigMapRef.Name + " --from-literal=SEED="
	require.Contains(t, documents(t, "job.yaml")[0], create)
}

func TestSlipsAreRefused(t *testing.T) {
	for _, slip := range []string{"backoffLimitPerIndx", "backofflimitperindex", "parallelism"} {
		wrong := strings.Replace(documents(t, "job.yaml")[1], "backoffLimitPerIndex", slip, 1)
		require.ErrorContains(t, decode(wrong, new(batch.Job)), slip)
	}
}
