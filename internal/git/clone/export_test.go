package clone

// These are Ignored and the list of WorktreeFiles where Git is not installed, and the check that precedes a read.
var (
	IgnoredWithoutGit   = (*Clone).ignoredWithoutGit
	ListFilesWithoutGit = (*Clone).listFilesWithoutGit
	Stat                = (*Worktree).statRegular
)
