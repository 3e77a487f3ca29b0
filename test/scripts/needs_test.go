package scripts

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

var subjects = flag.String("subjects", "", "the directories of testdata to run, separated by commas (default: all)")

// shortcutVariable makes a script's gitopsctr use [gittest.InstallShortcut].
const shortcutVariable = "TEST_GIT_SHORTCUT"

// testKey is the key of a script's test among its values.
type testKey struct{}

func testOf(ts *testscript.TestScript) testing.TB {
	t, ok := ts.Value(testKey{}).(testing.TB)
	if !ok {
		ts.Fatalf("the script has no test")
	}
	return t
}

// cmdFull marks a long script that is not the only test of any guard.
func cmdFull(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: full")
	}
	hosttest.Full(testOf(ts))
	ts.Setenv(shortcutVariable, "1")
}

// cmdLong marks a script as long. The other scripts use each operation once, and Git serves all their requests.
func cmdLong(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: long")
	}
	hosttest.Long(testOf(ts))
	ts.Setenv(shortcutVariable, "1")
}

// cmdNeeds states the prerequisites of a script. Without one, the script is skipped, and in CI it fails.
func cmdNeeds(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: needs PREREQUISITE...")
	}
	t := testOf(ts)
	for _, name := range args {
		switch name {
		case "complete-build":
			if isLight {
				t.Skip("needs the complete build; omit -tags light") //nolint:forbidigo // the step drivers runs it
			}
		case "real-git":
			ts.Setenv(shortcutVariable, "")
		case "docker":
			if !dockerReachable() {
				hosttest.Missing(t, "no Docker engine is reachable; run the test through hack/with-docker.sh")
			}
		case "root":
			hosttest.Root(t, "to create files of another user")
		case "linux":
			if runtime.GOOS != "linux" {
				hosttest.Missing(t, "needs Linux")
			}
		default:
			hosttest.Tool(t, name)
		}
	}
}

var (
	// The step that has the light build stays at the level long, so the complete build also runs the scripts of the level full.
	needsCompleteBuild = regexp.MustCompile(`(?m)^\s*(needs .*complete-build|full$)`)
	skipCommand        = regexp.MustCompile(`(?m)^\s*(\[\S+\] )*skip\b.*`)
)

// selectScripts returns the scripts of a subject that this run includes.
func selectScripts(t *testing.T, subject os.DirEntry) []string {
	t.Helper()
	if *subjects != "" && !slices.Contains(strings.Split(*subjects, ","), subject.Name()) {
		return nil
	}
	return slices.DeleteFunc(scriptFiles(t, filepath.Join("testdata", subject.Name(), "*.txtar")), func(file string) bool {
		return hosttest.CompleteOnly() && !needsCompleteBuild.Match(commandsOf(t, file))
	})
}

// A script that skips itself would pass in CI without testing anything.
func TestScriptsDoNotSkip(t *testing.T) {
	t.Parallel()
	for _, file := range scriptFiles(t, "testdata/*/*.txtar") {
		if line := skipCommand.Find(commandsOf(t, file)); line != nil {
			t.Errorf("%s: replace %q by long or needs", file, line)
		}
	}
}

func scriptFiles(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts match %s: %v", pattern, err)
	}
	return files
}

func commandsOf(t *testing.T, file string) []byte {
	t.Helper()
	script, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return script.Comment
}
