package driver

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// A ChangeLocator finds the code that declares the changed resources of a plan, for the annotations of a pull request.
type ChangeLocator interface {
	// Sites returns the SiteFinder for the edits between two trees. It runs no tool and uses no network.
	Sites(base, head Tree) SiteFinder
}

// A SiteFinder returns the Site of a change in the plan of a Unit with a spec, or nil if that is unknown. It caches the files that it
// reads, and is not safe for concurrent use.
type SiteFinder func(spec *document.Node, change ResourceChange) *Site

// A Site is the block of code that is responsible for a changed resource: the innermost edited one of the resource's own block and the
// module calls that lead to it, or else the innermost one. It is the zero value if the resource has no block any more.
type Site struct {
	File string
	// Start is the first line of the block.
	Start int
	// Edit is the edited line of an attribute that forces a replacement, or else the block's first edited line. It is 0 without an edit.
	Edit int
}
