package cli

// Remarks returns a note of one kind for each text.
func Remarks(kind NoteKind, texts []string) (notes []Note) {
	for _, text := range texts {
		notes = append(notes, Remark(kind, "%s", text))
	}
	return notes
}

// NoteTexts returns the texts of notes, for formats that have no labels.
func NoteTexts(notes []Note) (texts []string) {
	for _, note := range notes {
		texts = append(texts, note.Text)
	}
	return texts
}
