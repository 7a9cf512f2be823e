package label

// PortableCode explains why a report offers a command for the local world, and InLocal labels that command.
const (
	PortableCode = "No fault preceded this failure. The simulator runs portable Go code in place of assembly, " +
		"so check whether the native build fails too."
	InLocal = "Try it locally"
)
