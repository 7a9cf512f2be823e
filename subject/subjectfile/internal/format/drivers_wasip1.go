package format

// Driver has only the drivers that work in the program world.
type Driver struct {
	portableDrivers

	Numbers []NumberTemplate `yaml:"-" json:"-"`
	Line    int              `yaml:"-" json:"-"`
}
