package registry

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A Publication is the image or the bundle of a Unit in one repository.
//
// Other Units deploy the digest that the Receipt recorded. A different digest for the same document is therefore refused
// before any push, unless the user accepts it.
type Publication struct {
	// Noun is "image" or "bundle", for messages.
	Noun       string
	Repository Repository
	Tag        string
	// Recorded is the digest in the last Receipt of the Unit's document, or "".
	Recorded string
	// AcceptNewResult is that of driver.Mode.
	AcceptNewResult bool
}

// CheckTagged returns an error if the tag has another digest than the recorded one. digest is "" for a missing tag.
func (p Publication) CheckTagged(digest string) error {
	overwritten := p.Recorded != "" && digest != "" && digest != p.Recorded
	if !overwritten || p.AcceptNewResult {
		return nil
	}
	return &driver.Error{
		Op: "compare with the Receipt",
		Detail: fmt.Sprintf("the Receipt of this document recorded %s, but the tag is %s now, so the %s was overwritten",
			p.Repository.At(p.Recorded), p.Repository.At(digest), p.Noun),
		Remedies: remedy.ForUnit(remedy.AcceptResult),
		Fix:      "delete the tag " + p.Repository.Tagged(p.Tag),
	}
}

// CheckRebuilt returns an error if the recorded image or bundle had to be built again and got another digest. Call it before any push.
func (p Publication) CheckRebuilt(s *Session, digest string) error {
	switch {
	case p.Recorded == "" || p.Recorded == digest:
		return nil
	case p.AcceptNewResult:
		s.Logf("ACCEPT  %s in place of %s", digest, p.Recorded)
		return nil
	}
	return &driver.Error{
		Op: "compare with the Receipt",
		Detail: fmt.Sprintf("%s is gone from the registry, and building it again gave %s; nothing was pushed",
			p.Repository.At(p.Recorded), digest),
		Remedies: remedy.ForUnit(remedy.AcceptResult),
		Fix:      "bring the " + p.Noun + " back from a backup, or give its consumers the new one",
	}
}

// CheckPushed returns an error unless the tag has the digest that was pushed. tagged is "" for a missing tag.
func (p Publication) CheckPushed(pushed, tagged string) error {
	op := "push " + p.Repository.Tagged(p.Tag)
	switch {
	case tagged == "":
		return &driver.Error{Op: op, Detail: "the registry took the " + p.Noun + ", but does not have the tag",
			Fix: "check the registry's log and tag rules, then run again"}
	case tagged != pushed:
		return &driver.Error{Op: op,
			Detail: fmt.Sprintf("%s was pushed, but the tag is %s now, so another push overwrote the %s", pushed, tagged, p.Noun),
			Fix:    "run again to use the current " + p.Noun}
	}
	return nil
}
