package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
)

func TestFlagTableMatchesTheCommands(t *testing.T) {
	commands := two(t).Root().Commands()
	for name, traits := range flagTable[everyCommand].flags {
		if traits.absent != "" { // It may be a word that people try.
			continue
		}
		defines := func(c *cobra.Command) bool { return c.Flag(name) != nil }
		assert.True(t, slices.ContainsFunc(commands, defines), "--%s", name)
	}
	for _, c := range commands {
		entry := flagTable[c.Name()]
		for name, traits := range entry.flags {
			assert.Equal(t, traits.absent == "", c.Flag(name) != nil, "%s --%s", c.Name(), name)
		}
		for name := range strings.FieldsSeq(entry.common) {
			if name != "file" { // this program loads no subject files
				assert.NotNil(t, c.Flag(name), "%s --%s", c.Name(), name)
			}
		}
	}
}
