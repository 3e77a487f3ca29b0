package publish

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// MessagesOf returns the message of the commit that has published a version of a file, and that of the candidate which it merges. It searches
// a desired branch from revision backwards, and returns none if the file has another version there.
func MessagesOf(ctx context.Context, history *gitstate.History, revision, path, blob string) (messages []string, _ error) {
	read := history.Reader(ctx, revision)
	var oldest *gitstate.Snapshot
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
	if oldest == nil {
		return nil, nil
	}
	messages = []string{oldest.Message()}
	if parents := oldest.Parents(); len(parents) > 1 {
		candidate, err := read(parents[1])
		if err != nil {
			return nil, err
		}
		messages = append(messages, candidate.Message())
	}
	return messages, nil
}
