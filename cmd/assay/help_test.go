package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHelpIsShortAndStartsWithUsage(t *testing.T) {
	dir := t.TempDir()
	root, _, _ := assay(t, dir, "--help")
	_, list, _ := strings.Cut(root, "\nCommands:\n")
	commands, topics, found := strings.Cut(list, "\nTopics")
	require.True(t, found)
	topics, _, _ = strings.Cut(topics, "\nFlags:")
	names := regexp.MustCompile(`(?m)^  ([a-z]+)  `)
	require.Greater(t, len(names.FindAllString(commands, -1)), 10)
	for _, m := range names.FindAllStringSubmatch(commands, -1) {
		help, _, code := assay(t, dir, m[1], "--help")
		require.Zero(t, code)
		require.True(t, strings.HasPrefix(help, "Usage:\n"), help)
		require.LessOrEqual(t, strings.Count(help, "\n"), 80, help)
	}
	for _, m := range names.FindAllStringSubmatch(topics, -1) {
		help, _, code := assay(t, dir, "help", m[1])
		require.Zero(t, code)
		require.NotEmpty(t, help)
		require.NotContains(t, help, "Usage:")
	}
}

func TestReplicationFlagsOfNodeHaveATopic(t *testing.T) {
	dir := t.TempDir()
	help, _, _ := assay(t, dir, "node", "--help")
	require.Contains(t, help, "assay help node replication")
	require.NotContains(t, help, "--write-back")
	topic, _, code := assay(t, dir, "help", "node", "replication")
	require.Zero(t, code)
	require.Contains(t, topic, "--write-back")
	require.NotContains(t, topic, "--listen-peer")
}
