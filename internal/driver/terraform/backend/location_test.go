package backend

import (
	"fmt"
	"strings"
	"testing"
)

func TestLocationsDifferOnlyByAddress(t *testing.T) {
	t.Parallel()
	// A state is written as its type, its settings and "@" with its workspace.
	parse := func(text string) State {
		text, workspace, _ := strings.Cut(text, " @")
		words := strings.Fields(text)
		st := State{Type: words[0], Workspace: workspace, Settings: map[string]string{}}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			st.Settings[name] = value
		}
		return st
	}
	for _, test := range []struct{ then, now, want string }{
		{"s3 bucket=b key=old", "s3 bucket=b key=new", "key"},
		{"s3 bucket=b key=k", "s3 bucket=b key=k @prod", "key"},
		{"s3 bucket=b key=k endpoint=https://a.test", "s3 bucket=b key=k endpoints.s3=https://b.test", "endpoints.s3"},
		{"s3 bucket=b key=k", "gcs bucket=b prefix=k", "backend"},
		{"gcs bucket=b prefix=k", "gcs bucket=b prefix=k @prod", "workspace"},
		{"local workspace_dir=/states @a", "local workspace_dir=/states @b", "path"},
		{"pg conn_str=postgres://u:secret@a.test/db", "pg conn_str=postgres://u:secret@b.test/db", "conn_str"},
		{"cloud organization=o workspaces.name=a", "cloud organization=o @b", "workspace"},

		{"s3 bucket=b key=k profile=a dynamodb_table=locks", "s3 bucket=b key=k secret_key=secret use_lockfile=true", ""},
		{"s3 bucket=b key=env:/prod/k", "s3 bucket=b key=k @prod", ""},
		{"azurerm key=kenv:prod", "azurerm key=k @prod", ""},
		{"s3 key=k", "s3 bucket=b key=k", ""},
		{"gcs bucket=b @$A", "gcs bucket=b @$B", ""},
		{"pg conn_str=postgres://u:secret1@a.test/db", "pg conn_str=postgresql://v:secret2@a.test:5432/db?sslmode=require", ""},
		{"pg conn_str=password=secret1", "pg conn_str=password=secret2", ""},
		{"http address=https://u:secret@a.test/s?token=secret1", "http address=https://a.test/s/?token=secret2", ""},
		{"kubernetes secret_suffix=s config_context=admin", "kubernetes secret_suffix=s config_context=ci", ""},
		{"remote organization=o workspaces.prefix=app- @prod", "cloud organization=o workspaces.name=app-prod", ""},
		{"unheard-of token=secret1", "unheard-of token=secret2", ""},
	} {
		then, now := parse(test.then).location(), parse(test.now).location()
		if got := then.Difference(now); got != test.want {
			t.Errorf("%s and %s: want the difference %q, got %q", test.then, test.now, test.want, got)
		}
		if text := strings.ReplaceAll(fmt.Sprint(then, now), "secret_suffix", ""); strings.Contains(text, "secret") {
			t.Errorf("a location has a credential: %s", text)
		}
	}
}
