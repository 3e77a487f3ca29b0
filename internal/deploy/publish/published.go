package publish

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// CommitOf returns the commit that has published a version of a file. It searches a desired branch from revision backwards, and returns nil
// if the file has another version there.
func CommitOf(ctx context.Context, history *gitstate.History, revision, path, blob string) (oldest *gitstate.Snapshot, _ error) {
	read := history.Reader(ctx, revision)
	for revision != "" {
		commit, err := read(revision)
		if err != nil {
			return nil, err
		}
		if commit.BlobID(path) != blob {
			break
		}
		oldest, revision = commit, ""
		if parents := commit.Parents(); len(parents) > 0 {
			revision = parents[0]
		}
	}
	return oldest, nil
}

// MessagesOf returns the message of the commit that CommitOf finds, and that of the candidate which it merges.
func MessagesOf(ctx context.Context, history *gitstate.History, revision, path, blob string) (messages []string, _ error) {
	commit, err := CommitOf(ctx, history, revision, path, blob)
	if commit == nil {
		return nil, err
	}
	messages = []string{commit.Message()}
	if parents := commit.Parents(); len(parents) > 1 {
		candidate, err := history.Reader(ctx, revision)(parents[1])
		if err != nil {
			return nil, err
		}
		messages = append(messages, candidate.Message())
	}
	return messages, nil
}
