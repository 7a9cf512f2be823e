//go:build !enable_antithesis_sdk

package assert

func report(string, bool, bool, string, map[string]any) {}
