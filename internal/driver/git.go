package driver

import "context"

// A GitLink is the place of the file .git, which names the repository of a checkout.
type GitLink int

// The values of GitLink.
const (
	// GitInParent leaves SourceDir a plain directory. With .git in it, copies and archives would include the file, and git init
	// would reuse the repository, so a script could push the whole source history.
	GitInParent GitLink = iota
	// GitInRoot is for a tool that takes the nearest .git for the root of the repository.
	GitInRoot
)

// WithGit runs work while SourceDir is a Git repository at the pinned commit. At other times tools find no repository, so that a
// builder adds no commit to its result.
func (u Unit) WithGit(ctx context.Context, link GitLink, work func() error) error {
	if u.AttachGit == nil {
		return work()
	}
	detach, err := u.AttachGit(ctx, link)
	if err != nil {
		return &Error{Op: "give the checkout a Git repository", Err: err}
	}
	defer detach()
	return work()
}
