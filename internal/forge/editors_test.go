package forge

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

func TestCommentEditors(t *testing.T) {
	const history = `{"data": {"node": {"userContentEdits": {"nodes": [
		{"editor": {"__typename": "Bot", "login": "github-actions"}}, {"editor": {"__typename": "User", "login": "writer"}}, {"editor": null}]}}}}`
	editors := []string{"github-actions[bot]", "writer", ""}
	for name, c := range map[string]struct {
		api, endpoint, answer string
		want                  []string // nil for an error
	}{
		"github.com":        {"", "/graphql", history, editors},
		"Enterprise Server": {"/api/v3", "/api/graphql", history, editors},
		"never edited":      {"", "/graphql", `{"data": {"node": {"userContentEdits": {"nodes": []}}}}`, []string{}},
		"too many edits":    {"", "/graphql", `{"data": {"node": {"userContentEdits": {"pageInfo": {"hasNextPage": true}}}}}`, []string{""}},
		"refused":           {"", "/graphql", `{"errors": [{"message": "not accessible"}]}`, nil},
		"deleted":           {"", "/graphql", `{"data": {"node": null}}`, nil},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc("POST "+c.endpoint, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, c.answer) })
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)
		r, err := Open(Options{APIURL: server.URL + c.api, Repository: "acme/shop"})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := r.CommentEditors(t.Context(), Comment{NodeID: "IC_1"}); !slices.Equal(c.want, got) || (err != nil) != (c.want == nil) {
			t.Errorf("%s: want %q, got %q: %v", name, c.want, got, err)
		}
	}
}
