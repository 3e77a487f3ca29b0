// Package scripts drives the program from the outside. Each script in testdata/SUBJECT tests one behaviour.
package scripts

import (
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestMain(m *testing.M) {
	if code, ok := relay.Forward(os.Args, os.Environ(), os.Stdout, os.Stderr); ok { // testscript would shorten os.Args[0]
		os.Exit(code)
	}
	testscript.Main(m, map[string]func(){"gitopsctr": runProgram, "fake-docker": fakeDocker, "sed-in-place": sedInPlace,
		"in-terminal": inTerminal})
}

func runProgram() {
	if os.Getenv(shortcutVariable) != "" {
		gittest.InstallShortcut()
	}
	std := cli.Std()
	std.Observe = recordUnusableRemedies
	hosttest.RunUnitsConcurrently()
	os.Exit(app.RunWith(std))
}

// defaultSignals lets the programs of the scripts start with the usual signals, also below nohup or in the background of a shell:
// what is ignored is inherited, what is caught is not.
func defaultSignals() {
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT} {
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}

// TestScripts drives the program against a real bare remote, real git and real terraform. Each script shows one behaviour.
func TestScripts(t *testing.T) {
	t.Parallel()
	directories, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, subject := range directories {
		files := selectScripts(t, subject)
		if len(files) == 0 {
			continue
		}
		t.Run(subject.Name(), func(t *testing.T) {
			t.Parallel()
			params := scriptParams(t)
			params.Files = files
			testscript.Run(t, params)
		})
	}
}

func scriptParams(t *testing.T) testscript.Params {
	t.Helper()
	defaultSignals()
	if _, err := exec.LookPath("git"); err != nil {
		t.Fatal("git is not on PATH; install it")
	}
	tool := terraformTool(t)
	examples, err := filepath.Abs("../../examples")
	if err != nil {
		t.Fatal(err)
	}
	tools, err := filepath.Abs("tools")
	if err != nil {
		t.Fatal(err)
	}
	return testscript.Params{
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Condition:           condition,
		Setup: func(env *testscript.Env) error {
			home := filepath.Join(env.WorkDir, "home")
			env.Vars = append(env.Vars,
				"HOME="+home, "STATE="+filepath.Join(env.WorkDir, "state"), "REMOTE="+filepath.Join(env.WorkDir, "remote.git"),
				"GIT_CONFIG_NOSYSTEM=1", "NO_COLOR=1", "CHECKPOINT_DISABLE=1", "GITOPSCTR_TERRAFORM="+tool, "TF_CLI_CONFIG_FILE=",
				"GIT_AUTHOR_NAME=author", "GIT_AUTHOR_EMAIL=author@example.test", "GIT_COMMITTER_NAME=author", "GIT_COMMITTER_EMAIL=author@example.test",
				"SOURCE_DATE=2024-01-02T03:04:05Z", "EXAMPLES="+examples, "PROJECT="+filepath.Dir(examples), "GIT_DEFAULT_HASH=sha1",
				hosttest.LazyGC, hosttest.OneProcessor(),
				"GORACE=atexit_sleep_ms=0") // a program with the race detector sleeps for a second at its end otherwise
			env.Setenv("PATH", tools+string(filepath.ListSeparator)+env.Getenv("PATH"))
			env.Values[testKey{}] = env.T()
			env.Values[registryKey{}] = newScriptRegistry()
			env.Values[forgeKey{}] = &scriptForge{}
			env.Values[reviewsKey{}] = &forgetest.Server{}
			env.Defer(func() { checkSummaries(t, env.WorkDir) })
			requireUsableRemedies(t, env)
			for _, dir := range []string{home, filepath.Join(env.WorkDir, "state")} {
				if err := os.MkdirAll(dir, 0o755); err != nil {
					return err
				}
			}
			return nil
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"long":         cmdLong,
			"full":         cmdFull,
			"needs":        cmdNeeds,
			"await-group":  cmdAwaitGroup,
			"project":      cmdProject,
			"repository":   cmdRepository,
			"push":         cmdPush,
			"refs":         cmdRefs,
			"same-refs":    cmdSameRefs,
			"screen":       cmdScreen,
			"replace":      cmdReplace,
			"executed":     cmdExecuted,
			"registry":     cmdRegistry,
			"merged-pull":  cmdMergedPull,
			"pull-request": cmdPullRequest,
			"forge":        cmdForge,
			"forge-pull":   cmdForgePull,
			"forge-answer": cmdForgeAnswer,
			"pulls":        cmdPulls,
			"engine-name":  cmdEngineName,
			"image-files":  cmdImageFiles,
			"http-backend": cmdHTTPBackend,
			"s3-backend":   cmdS3Backend,
			"git-server":   cmdGitServer,
			"page":         cmdPage,
			"conforms":     cmdConforms,
			"examples":     cmdExamples,
			"paste":        cmdPaste,
			"shown":        cmdShown,
			"step":         cmdStep,
		},
	}
}

// terraformTool is the terraform or tofu that the scripts run. There must be one: these tests are about real effects.
func terraformTool(t *testing.T) string {
	t.Helper()
	for _, name := range []string{"terraform", "tofu"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatal("neither terraform nor tofu is on PATH; hack/test.sh installs OpenTofu")
	return ""
}

// cmdRepository makes the bare remote $REMOTE and a clone of it in the named directory, which holds the script's files for
// it; STATE in them becomes the directory of Terraform states. Everything is committed and pushed to main.
func cmdRepository(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: repository DIR")
	}
	dir := ts.MkAbs(args[0])
	ts.Check(filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(path, []byte(strings.ReplaceAll(string(data), "$STATE", ts.Getenv("STATE"))), 0o644)
	}))
	ts.Check(gittest.InitBare(ts.Getenv("REMOTE")))
	git(ts, dir, "init", "--quiet", "--initial-branch=main")
	git(ts, dir, "remote", "add", "origin", ts.Getenv("REMOTE"))
	git(ts, dir, "add", "--all")
	git(ts, dir, "commit", "--quiet", "--message=first")
	pushMain(ts, dir)
	git(ts, dir, "branch", "--quiet", "--set-upstream-to=origin/main")
}

// cmdPush commits everything in the named clone and pushes it.
func cmdPush(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: push DIR MESSAGE")
	}
	dir := ts.MkAbs(args[0])
	git(ts, dir, "add", "--all")
	git(ts, dir, "commit", "--quiet", "--message="+args[1])
	pushMain(ts, dir)
}

// pushMain pushes HEAD to main, with the shortcut if the script's gitopsctr has it.
func pushMain(ts *testscript.TestScript, dir string) {
	if ts.Getenv(shortcutVariable) == "" {
		git(ts, dir, "push", "--quiet", "origin", "HEAD:main")
		return
	}
	ts.Check(gittest.PushMain(dir))
}

// cmdRefs writes the remote's branches and their commits into a file.
func cmdRefs(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: refs FILE")
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(remoteRefs(ts)), 0o644))
}

// cmdSameRefs fails unless the remote's branches are as refs wrote them; with "!", when they are.
func cmdSameRefs(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: [!] same-refs FILE")
	}
	before, now := ts.ReadFile(args[0]), remoteRefs(ts)
	if (before == now) == neg {
		ts.Fatalf("refs before:\n%s\nnow:\n%s", before, now)
	}
}

// cmdReplace replaces a text that must occur in a file; \n in the new text is a line break.
func cmdReplace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: replace OLD NEW FILE")
	}
	text := ts.ReadFile(args[2])
	args[1] = strings.ReplaceAll(args[1], `\n`, "\n")
	if !strings.Contains(text, args[0]) {
		ts.Fatalf("%s does not contain %q", args[2], args[0])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), []byte(strings.ReplaceAll(text, args[0], args[1])), 0o644))
}

func remoteRefs(ts *testscript.TestScript) string {
	return git(ts, "", "--git-dir", ts.Getenv("REMOTE"), "for-each-ref", "--format=%(refname:short) %(objectname)")
}

func git(ts *testscript.TestScript, dir string, args ...string) string {
	c := gittest.Anybody.Command(dir, args...)
	c.Env = append(c.Env, "HOME="+ts.Getenv("HOME"))
	out, err := c.CombinedOutput()
	if err != nil {
		ts.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}
