package forge

import "context"

const editorsQuery = `query($id: ID!) { node(id: $id) { ... on IssueComment {
  userContentEdits(first: 100) { pageInfo { hasNextPage } nodes { editor { __typename login } } } } } }`

// editorsAnswer is the result of editorsQuery.
type editorsAnswer struct {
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

// CommentEditors returns the accounts that have edited a comment, with "" for one that cannot be identified. Only GitHub has
// an API for this; on other forges the result is empty.
func (r *Repository) CommentEditors(ctx context.Context, c Comment) ([]string, error) {
	if c.NodeID == "" {
		return nil, nil
	}
	const op = "read the edit history of a comment"
	var answer editorsAnswer
	if err := r.query(ctx, op, editorsQuery, map[string]string{"id": c.NodeID}, &answer); err != nil {
		return nil, err
	}
	edits := answer.Node.UserContentEdits
	if edits == nil {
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
