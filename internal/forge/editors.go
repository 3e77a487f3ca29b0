package forge

import (
	"context"
	"net/http"

	"github.com/google/go-github/v88/github"
)

const editorsQuery = `query($id: ID!) { node(id: $id) { ... on IssueComment {
  userContentEdits(first: 100) { pageInfo { hasNextPage } nodes { editor { __typename login } } } } } }`

type editorsAnswer struct {
	Errors []struct{ Message string }
	Data   struct {
		Node struct {
			UserContentEdits *struct {
				PageInfo struct{ HasNextPage bool }
				Nodes    []struct {
					Editor struct {
						Type  string `json:"__typename"`
						Login string
					}
				}
			}
		}
	}
}

// CommentEditors returns the accounts that have edited a comment, with "" for one that cannot be identified. Only GitHub has
// an API for this; on other forges the result is empty.
func (r *Repository) CommentEditors(ctx context.Context, c Comment) ([]string, error) {
	if c.NodeID == "" {
		return nil, nil
	}
	const op = "read the edit history of a comment"
	query := struct {
		Query     string            `json:"query"`
		Variables map[string]string `json:"variables"`
	}{editorsQuery, map[string]string{"id": c.NodeID}}
	var answer editorsAnswer
	err := r.do(ctx, op, retryable, func() (*github.Response, error) {
		req, err := r.client.NewRequest(ctx, http.MethodPost, "graphql", query)
		if err != nil {
			return nil, err
		}
		req.URL = req.URL.JoinPath("../../graphql") // /graphql on github.com, /api/graphql beside /api/v3 on Enterprise Server
		return r.client.Do(req, &answer)
	})
	edits := answer.Data.Node.UserContentEdits
	switch {
	case err != nil:
		return nil, err
	case len(answer.Errors) > 0:
		return nil, &Error{Op: op, Message: answer.Errors[0].Message}
	case edits == nil:
		return nil, &Error{Op: op, Message: "the forge returned no history"}
	}
	var editors []string
	for _, edit := range edits.Nodes {
		if edit.Editor.Type == "Bot" { // as the REST API spells it
			edit.Editor.Login += "[bot]"
		}
		editors = append(editors, edit.Editor.Login)
	}
	if edits.PageInfo.HasNextPage {
		editors = append(editors, "")
	}
	return editors, nil
}
