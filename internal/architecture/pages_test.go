package architecture

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// keptPlace are the places in Git that the program reads or writes.
	keptPlace = regexp.MustCompile(`"(\.?gitopsctr/[a-z][^" \\%]*)"`)
	// readVariable are the environment variables that it reads for itself.
	readVariable = regexp.MustCompile(`(?:Getenv|LookupEnv)\("([A-Z_]+)"\)|"(GITOPSCTR_[A-Z_]+)"`)
)

// TestPlacesAndVariablesAreOnAPage: whoever finds a branch, a file or a variable of ours finds a page that tells of it.
func TestPlacesAndVariablesAreOnAPage(t *testing.T) {
	t.Parallel()
	root := os.DirFS("../..")
	pages, found := "", map[string]string{}
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "docs/spec", "examples", "test", "internal/git/gittest", "internal/base/hosttest"}, path):
			return fs.SkipDir
		case strings.HasPrefix(path, "docs/") && strings.HasSuffix(path, ".md"):
			text, err := fs.ReadFile(root, path)
			pages += string(text)
			return err
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(root, path)
		for _, m := range keptPlace.FindAllStringSubmatch(string(text), -1) {
			found[strings.TrimSuffix(m[1], "/")] = path
		}
		for _, m := range readVariable.FindAllStringSubmatch(string(text), -1) {
			found[m[1]+m[2]] = path
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(found) < 40 {
		t.Fatalf("found only %d places and variables: %v", len(found), found)
	}
	for name, path := range found {
		if !regexp.MustCompile("[`$/]" + regexp.QuoteMeta(name) + "[`/= ]").MatchString(pages) {
			t.Errorf("%s uses %s, which no page tells of (docs/reference/branches.md, docs/reference/command-line.md)", path, name)
		}
	}
}

// TestTroubleshootingKnowsOurWords: each message that the page explains is one that the program still says.
func TestTroubleshootingKnowsOurWords(t *testing.T) {
	t.Parallel()
	root := os.DirFS("../..")
	page, err := fs.ReadFile(root, "docs/guides/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	var sources strings.Builder
	err = fs.WalkDir(root, "internal", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, path)
		sources.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	messages := regexp.MustCompile("(?m)^\\| `([^`]+)`").FindAllStringSubmatch(string(page), -1)
	if len(messages) < 15 {
		t.Errorf("the page has only %d messages", len(messages))
	}
	for _, m := range messages {
		for part := range strings.SplitSeq(m[1], "…") {
			if part = strings.TrimSpace(part); !strings.Contains(sources.String(), strings.TrimSuffix(part, ":")) {
				t.Errorf("docs/guides/troubleshooting.md explains %q, which the program does not say", part)
			}
		}
	}
}
