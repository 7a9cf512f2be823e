package view

// Shares is in how many parts the memory budget is divided among keys that are
// searched side by side. It is a constant and not the number of processors, so
// that a verdict is the same on every machine.
const Shares = 4
