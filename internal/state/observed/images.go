package observed

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An ImagePin is an image or a bundle of another Unit that a desired document names by digest.
type ImagePin struct {
	// URI is REPOSITORY@DIGEST.
	URI string
	// Producer is the Unit of this environment that made it, "" for one that came by a promotion or that is not known any more.
	Producer string
	// Now is what the Producer's Receipt says that is in the repository, "" when that is not known.
	Now string
}

// Outdated tells that the Producer has recorded another image since.
func (p ImagePin) Outdated() bool { return p.Now != "" && p.Now != p.URI }

var pinnedImage = regexp.MustCompile(`^[^\s@]+/[^\s@]+@sha256:[0-9a-f]{64}$`)

// IsImagePin reports whether a string has the form REPOSITORY@DIGEST.
func IsImagePin(s string) bool { return pinnedImage.MatchString(s) }

// ImagePins are the images in a Unit's desired document, each once, in the order of the document. Only a document that was resolved
// from artifacts or promotions has any: what its authors wrote themselves is not ours to look after.
func (s *State) ImagePins(name string) []ImagePin {
	u := s.Unit(name)
	if u == nil {
		return nil
	}
	resolved := u.ResolvedInputs()
	if resolved.Get("artifacts").IsNull() && resolved.Get("promotions").IsNull() && resolved.Get("importedArtifacts").IsNull() {
		return nil
	}
	var pins []ImagePin
	eachText(u.Spec, func(text string) {
		if pinnedImage.MatchString(text) && !slices.ContainsFunc(pins, func(p ImagePin) bool { return p.URI == text }) {
			pins = append(pins, ImagePin{URI: text})
		}
	})
	if len(pins) == 0 || resolved.Get("artifacts").IsNull() {
		return pins
	}
	for _, f := range resolved.Get("artifacts").Fields() {
		if slash := strings.LastIndexByte(f.Key, '/'); slash > 0 {
			s.attribute(pins, f.Key[:slash], f.Key[slash+1:])
		}
	}
	return pins
}

// attribute finds the pins that are from an artifact: those in its repositories.
func (s *State) attribute(pins []ImagePin, producer, artifact string) {
	u := s.Unit(producer)
	r, err := s.Receipt(producer)
	if err != nil || u == nil || r == nil {
		return
	}
	d, ok := r.Artifact(artifact)
	if !ok {
		return
	}
	a, err := s.describedArtifact(u, d)
	if err != nil {
		return // whoever reads from it is told
	}
	eachText(a.Payload, func(now string) {
		repository, _, _ := strings.Cut(now, "@")
		for i := range pins {
			if p := &pins[i]; pinnedImage.MatchString(now) && strings.HasPrefix(p.URI, repository+"@") {
				p.Producer, p.Now = producer, now
			}
		}
	})
}

// eachText visits the strings in a value.
func eachText(n *document.Node, visit func(string)) {
	if n == nil {
		return
	}
	if n.Kind == document.String {
		visit(n.Text)
	}
	for i := range n.Fields() {
		eachText(n.Fields()[i].Value, visit)
	}
	for _, item := range n.Items() {
		eachText(item, visit)
	}
}
