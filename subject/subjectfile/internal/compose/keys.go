//go:build !wasip1

package compose

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
)

// The keys that are converted, and after them those that are ignored, for each part of a service.
var (
	serviceKeys = strings.Fields(`name image build platform command entrypoint environment env_file user working_dir
		ports expose volumes configs secrets depends_on links healthcheck deploy scale hostname container_name networks
		shm_size ulimits cap_add devices cpus mem_limit stop_signal security_opt profiles extends

		restart labels label_file annotations logging log_driver log_opt pull_policy pull_refresh_after develop attach
		stdin_open tty init stop_grace_period read_only cap_drop pids_limit mem_reservation memswap_limit mem_swappiness
		cpu_shares oom_score_adj`)
	buildKeys = strings.Fields(`context dockerfile args

		labels tags cache_from cache_to no_cache no_cache_filter pull provenance sbom`)
	deployKeys = strings.Fields(`replicas resources mode

		labels update_config rollback_config restart_policy placement endpoint_mode`)
	attachmentKeys = strings.Fields(`aliases

		priority gw_priority`)
)

const (
	ownNamespaces = "every node has its own namespaces, so that faults reach it alone: remove the key"
	buildYourself = "it is not supported: run `docker compose build` and name the result with image"
	byName        = "nodes get their addresses at each run: remove the key, and refer to services by name"
	noOutside     = "nodes resolve only each other: remove the key"
	useSetup      = "hooks are not run: use init or setup in the subject file"
)

// remedies says why a key is refused, and what to do.
var remedies = map[string]string{
	"network_mode": ownNamespaces, "pid": ownNamespaces, "ipc": ownNamespaces, "uts": ownNamespaces,
	"cgroup": ownNamespaces, "userns_mode": ownNamespaces,
	"ipv4_address": byName, "ipv6_address": byName, "mac_address": byName, "link_local_ips": byName,
	"dns": noOutside, "dns_search": noOutside, "dns_opt": noOutside, "extra_hosts": noOutside,
	"external_links": noOutside,
	"pre_start":      useSetup, "post_start": useSetup, "pre_stop": useSetup,
	"privileged":   "a privileged node could undo faults: list what it needs under cap_add and devices",
	"volumes_from": "nodes share no files: give the service its own volume",
	"tmpfs":        "nodes have no memory file systems: use a volume for data, and remove the key for temporary files",
	"sysctls":      "nodes use the kernel's defaults: remove the key",
}

// checkKeys refuses the keys that are set in a part of a service and not among the known ones. It
// reads the library's struct, so a key that a later version adds is refused too.
func (r *reader) checkKeys(service, prefix string, part any, known []string, remedy string) {
	for field, value := range reflect.ValueOf(part).Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		empty := value.IsZero() || (value.Kind() == reflect.Map || value.Kind() == reflect.Slice) && value.Len() == 0
		switch {
		case field.Anonymous:
			r.checkKeys(service, prefix, value.Interface(), known, remedy)
		case !empty && key != "-" && key != "#extensions" && !slices.Contains(known, key):
			r.refuse(service, prefix+key, "%s", cmp.Or(remedy, remedies[key], "it is not supported: remove the key"))
		}
	}
}
