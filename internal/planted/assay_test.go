package planted

// inAssay are the bugs in assay itself.
var inAssay = []area{
	{"simulator", []bug{
		{"a paused process works", guard{pkg: "nemesis", test: "TestFaultsAreFelt", says: "not proved: "},
			in("harness/sim/world.go", "if m.paused {", "if false {")},
	}},
}
