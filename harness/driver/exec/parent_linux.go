package exec

import "syscall"

// endWithParent kills a client that ignores the end of its input when assay exits.
func endWithParent(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGKILL }
