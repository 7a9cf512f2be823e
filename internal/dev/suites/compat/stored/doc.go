// Package stored has only tests. They open files that each release of assay wrote, and assert
// their contents and verdicts. testdata/README.md says how the files were made.
package stored
