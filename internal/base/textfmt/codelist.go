package textfmt

// CodeList is [List] for foreign texts. It shortens each and puts it in backticks, and only counts
// those beyond the limit.
func CodeList(texts []string, limit int) string {
	var words []string
	for _, text := range texts[:min(limit, len(texts))] {
		words = append(words, "`"+Printable(Clip(text, 120))+"`")
	}
	if more := len(texts) - len(words); more > 0 {
		words = append(words, Count(more)+" more")
	}
	return List(words)
}
