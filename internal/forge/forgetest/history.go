package forgetest

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
)

// recentComments lists the comments of all issues, newest first.
func (s *Server) recentComments(w http.ResponseWriter, r *http.Request) {
	var all []any
	for _, c := range slices.Backward(s.comments) {
		all = append(all, s.commentJSON(c))
	}
	s.page(w, r, all)
}

// opened returns the time of an issue's first comment. Comment IDs serve as the clock.
func (s *Server) opened(number int) time.Time {
	for _, c := range s.comments {
		if c.Number == number {
			return time.Unix(c.ID, 0)
		}
	}
	return time.Unix(s.nextID, 0)
}

// graphQL answers the queries for the token's account and for the editors of a comment.
func (s *Server) graphQL(w http.ResponseWriter, r *http.Request) {
	type object = map[string]any
	var in struct{ Variables struct{ ID string } }
	_ = json.NewDecoder(r.Body).Decode(&in) // the client is ours
	account, _ := s.author()
	data := object{"viewer": object{"login": account}}
	if i := slices.IndexFunc(s.comments, func(c Comment) bool { return c.ID == int64(number(in.Variables.ID)) }); i >= 0 {
		var edits []object
		for _, editor := range s.comments[i].Editors {
			login, bot := strings.CutSuffix(editor, "[bot]")
			edits = append(edits, object{"editor": object{"login": login, "__typename": map[bool]string{true: "Bot", false: "User"}[bot]}})
		}
		data = object{"node": object{"userContentEdits": object{"nodes": edits}}}
	}
	reply(w, http.StatusOK, object{"data": data})
}
