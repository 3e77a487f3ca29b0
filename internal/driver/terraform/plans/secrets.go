package plans

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Secrets collects strings to mask. Numbers and booleans are too common to be masked.
type Secrets struct {
	Values []string
}

// AddKey adds the key of an object or map. One of only lower-case letters and underscores is the name of a field. Any other is a secret,
// because a map may be keyed by tokens.
func (s *Secrets) AddKey(key string) {
	if strings.Trim(key, "abcdefghijklmnopqrstuvwxyz_") != "" {
		s.Add(key)
	}
}

// Add adds a string, unless it is empty or the limit is reached.
func (s *Secrets) Add(text string) {
	if text != "" && len(s.Values) < maxListed {
		s.Values = append(s.Values, text)
	}
}

// addValue adds all strings in a decoded JSON value.
func (s *Secrets) addValue(value any) { s.addSensitive(value, true) }

// addSensitive adds the strings that a mask of the JSON plan marks.
func (s *Secrets) addSensitive(value, mask any) {
	if mask == nil || mask == false {
		return
	}
	switch v := value.(type) {
	case string:
		if mask == true {
			s.Add(v)
		}
	case []any:
		masks, _ := mask.([]any)
		for i, item := range v {
			switch {
			case mask == true:
				s.addSensitive(item, true)
			case i < len(masks):
				s.addSensitive(item, masks[i])
			}
		}
	case map[string]any:
		masks, _ := mask.(map[string]any)
		for key, field := range v {
			if mask == true {
				s.addSensitive(field, true)
			} else {
				s.addSensitive(field, masks[key])
			}
		}
	}
}

// AddNode adds all strings in a document.
func (s *Secrets) AddNode(n *document.Node) {
	for _, text := range n.Texts() {
		s.Add(text)
	}
}
