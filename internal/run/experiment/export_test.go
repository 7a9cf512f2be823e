package experiment

// These shrink a run of any simulated world with the effort of another world.
var (
	ShrinkAsPrograms = programEffort.shrink
	ShrinkRecipe     = realEffort.shrink
)

// Footprint returns the measured bytes per node of a setting.
func Footprint(subject, setting string) int64 {
	footprints.Lock()
	defer footprints.Unlock()
	return footprints.perNode[[2]string{subject, setting}]
}
