package scaffold

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Note is one question or assumption of init or create, with all the places to which it applies.
type Note struct {
	Places []string
	Text   string
	// Examples are blocks of lines that the user can add to a document.
	Examples []string
}

// String returns the note with all its places.
func (n Note) String() string { return wording.List(n.Places) + ": " + n.Text }

// Short returns the note with only its first three places.
func (n Note) Short() string { return wording.Some(n.Places, 3) + ": " + n.Text }

// Notes holds one Note per text. Their places may repeat.
type Notes []Note

// Add adds places to the note with a text.
func (ns *Notes) Add(text string, places ...string) {
	for _, place := range places {
		if i := slices.IndexFunc(*ns, func(n Note) bool { return n.Text == text }); i >= 0 {
			(*ns)[i].Places = append((*ns)[i].Places, place)
		} else {
			*ns = append(*ns, Note{Places: []string{place}, Text: text})
		}
	}
}

// AddExample adds an example to the note with a text, which must have been added before.
func (ns *Notes) AddExample(text, example string) {
	n := &(*ns)[slices.IndexFunc(*ns, func(n Note) bool { return n.Text == text })]
	n.Examples = append(n.Examples, example)
}

// Distinct returns the notes with each place once.
func (ns *Notes) Distinct() []Note {
	all := slices.Clone(*ns)
	for i, n := range all {
		seen := map[string]bool{}
		all[i].Places = slices.DeleteFunc(slices.Clone(n.Places), func(place string) bool {
			repeated := seen[place]
			seen[place] = true
			return repeated
		})
	}
	return all
}

// Merge adds other notes.
func (ns *Notes) Merge(other []Note) {
	for _, n := range other {
		ns.Add(n.Text, n.Places...)
	}
}
