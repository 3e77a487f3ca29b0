package scenarios

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A canary is a generated secret with its spellings. They are written here as other programs write them, without the product's code.
type canary struct {
	random *rand.Rand
	value  string
	// whole are the spellings on one line, and wrapped those that may have several.
	whole, wrapped []string
	// parts are all revealing parts of the spellings.
	parts map[string]bool
}

func newCanary(seed uint64) canary {
	c := canary{random: rand.New(rand.NewPCG(seed, 0)), parts: map[string]bool{}}
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	symbols := []rune(`/+=&<>"\'%@:#?~ §éß密🔑`)
	for part := range 2 + c.random.IntN(12) {
		if part > 0 {
			c.value += string(symbols[c.random.IntN(len(symbols))])
		}
		for range revealing + c.random.IntN(4) {
			c.value += string(letters[c.random.IntN(len(letters))])
		}
	}
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	slashes := strings.NewReplacer("/", `\/`).Replace
	quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace
	quoted := quote(c.value)
	forHTML := escaped(quoted, `\u%04x`, func(r rune) bool { return strings.ContainsRune("<>&", r) })
	c.whole = []string{
		c.value, url.QueryEscape(c.value), url.PathEscape(c.value),
		quoted, slashes(quoted),
		escaped(quoted, `\u%04x`, isNotASCII), escaped(quoted, `\u%04X`, isNotASCII), slashes(escaped(quoted, `\u%04x`, isNotASCII)),
		forHTML, quote(forHTML), quote(quoted),
		encode(c.value), slashes(encode(c.value)), base64.URLEncoding.EncodeToString([]byte(c.value)),
		encode(c.value + "\n"), encode("a:" + c.value), encode("app:" + c.value),
	}
	for _, width := range []int{64, 76} {
		c.wrapped = append(c.wrapped, fold(encode(c.value), width), fold(encode(c.value+"\n"), width))
	}
	for _, spelling := range c.whole { // a wrapped spelling has the same parts
		for i := range len(spelling) - revealing + 1 {
			c.parts[spelling[i:i+revealing]] = true
		}
	}
	return c
}

func isNotASCII(r rune) bool { return r > 127 }

func escaped(text, format string, selected func(rune) bool) (result string) {
	for _, r := range text {
		if !selected(r) {
			result += string(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			result += fmt.Sprintf(format, unit)
		}
	}
	return result
}

func fold(text string, width int) string {
	if len(text) <= width {
		return text
	}
	return text[:width] + "\n" + fold(text[width:], width)
}

// decorations are the sequences that terminals and pages do not show: colours, grep's erasure, a link and a zero-width space.
var decorations = []string{"\x1b[01;31m", "\x1b[m\x1b[K", "\x1b[38;5;208m", "\x1b]8;;file:///a\x1b\\", "\u200b"}

// decorated returns a text with up to three decorations at random places.
func (c canary) decorated(text string) string {
	characters := strings.Split(text, "")
	for range 1 + c.random.IntN(3) {
		characters[c.random.IntN(len(characters))] += decorations[c.random.IntN(len(decorations))]
	}
	return strings.Join(characters, "")
}

// marker is the first and the last line of a transcript. It proves that a place has quoted the tool.
const marker = "settings-of-the-tool"

// transcript returns the output of a tool that prints each spelling, with and without decorations.
func (c canary) transcript() string {
	var lines []string
	for _, spelling := range slices.Concat(c.whole, c.wrapped) {
		lines = append(lines, "a="+spelling, "b="+c.decorated(spelling))
	}
	c.random.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
	return marker + "\n" + strings.Join(lines, "\n") + "\n" + marker + "\n"
}

// revealing is the number of consecutive bytes of a spelling that count as a leak.
const revealing = 10

var decoration = regexp.MustCompile(`(\x1b|\\u001b|\\e)(\[[0-9;]*[mK]|\]8;;file:///a\x1b\\)|\x{200b}|\\u200[bB]`)

// checkHidden fails if a text has a part of any spelling, once its decorations are removed.
func (c canary) checkHidden(t *testing.T, place, text string) {
	t.Helper()
	text = decoration.ReplaceAllString(text, "")
	for i := range len(text) - revealing + 1 {
		if part := text[i : i+revealing]; c.parts[part] {
			t.Fatalf("%s has %q of the secret %q:\n%s", place, part, c.value, text)
		}
	}
}

func TestEverySpellingIsRedacted(t *testing.T) {
	t.Parallel()
	for seed := range hosttest.Sized[uint64](t, 50, 100, 2000) {
		c := newCanary(seed)
		// The start of a secret may be a secret too, as the password of a URL is.
		mask := driver.NewMasker(c.value, c.value[:revealing])
		transcript := c.transcript()
		c.checkHidden(t, fmt.Sprint("the text of seed ", seed), mask.String(transcript))

		var log strings.Builder
		lines := driver.NewLines(&log, mask)
		for piece := range slices.Chunk([]byte(transcript), 1+c.random.IntN(100)) {
			_, _ = lines.Write(piece) // Close returns the error
		}
		if err := lines.Close(); err != nil || strings.Count(log.String(), "\n") != strings.Count(transcript, "\n") {
			t.Fatalf("seed %d: want every line, got %v and:\n%s", seed, err, &log)
		}
		c.checkHidden(t, fmt.Sprint("the log of seed ", seed), log.String())
	}
}

// secretSources are the ways in which a job gets a secret: its variable, and the fields that the Unit needs for it.
var secretSources = []func(secret string) (variable, fields string){
	func(secret string) (string, string) { return "LOGIN=" + secret, "secretEnv: {LOGIN: LOGIN}, " },
	func(secret string) (string, string) { return "TF_VAR_db_password=" + secret, "" },
	func(secret string) (string, string) {
		return "DATABASE=postgres://" + url.UserPassword("app", secret).String() + "@db.example.test/app", ""
	},
}

// A script prints a secret in every spelling while it is planned, checked and deployed. Then it reports the secret as an output, and an
// operator gives it as a reason. The secret is a variable of the job, or prepare decrypts it. A Terraform Unit deploys a secret that later
// jobs lack, or that is rotated.
func TestNoSecretIsWrittenAnywhere(t *testing.T) {
	t.Parallel()
	for seed := range hosttest.Sized[uint64](t, 3, 6, 120) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := newLeakingScript(t, seed)
			variable, fields := secretSources[seed%uint64(len(secretSources))](s.value)
			s.deploy(fields, variable)
			s.leak()
			s.giveAsReason()
			s.checkForge()
			s.checkHistory()
		})
	}
	for seed := range hosttest.Sized[uint64](t, 0, 3, 24) {
		t.Run(fmt.Sprint("prepare ", seed), func(t *testing.T) {
			t.Parallel()
			s := newLeakingScript(t, seed)
			s.deployWithDecryption(seed)
			s.leak()
			s.checkForge()
			s.checkHistory()
		})
	}
	for seed := range hosttest.Sized[uint64](t, 0, 3, 36) {
		t.Run(fmt.Sprint("rotation ", seed), func(t *testing.T) {
			t.Parallel()
			rotateSecret(t, seed)
		})
	}
	for seed := range hosttest.Sized[uint64](t, 0, 4, 36) {
		t.Run(fmt.Sprint("Terraform ", seed), func(t *testing.T) {
			t.Parallel()
			loseSecret(t, seed)
		})
	}
}

// A leakingScript is a deployed Command Unit whose commands print a canary. The files in dir, outside Git, decide what they do.
type leakingScript struct {
	*enginetest.World
	canary
	forge *forgetest.Server
	dir   string
}

func newLeakingScript(t *testing.T, seed uint64) leakingScript {
	return leakingScript{World: enginetest.New(t), canary: newCanary(seed), forge: forgetest.New(t), dir: t.TempDir()}
}

// deploy deploys the Unit with further fields, in jobs that have further variables, and then pushes a change.
func (s leakingScript) deploy(fields string, variables ...string) {
	s.Configure = func(c *engine.Config) {
		c.Env = slices.Concat(c.Env, variables, []string{"DIR=" + s.dir})
		c.Masker.Add(driver.SecretsFromEnv(c.Env)...)
		c.Drivers["Command"] = command.New(command.Options{Env: c.Env, Mask: c.Masker})
	}
	s.give("transcript", s.transcript())
	s.give("outputs", `{"url": "public"}`)
	s.Write("deployment/environments/dev/units/app.yaml", `{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: app}, spec: {`+fields+
		`source: {path: app}, observeOutputs: [url], commands: {plan: 'cat "$DIR/transcript"; exit 2', verify: 'cat "$DIR/transcript"; exit 2', `+
		`apply: 'cat "$DIR/transcript"; cp "$DIR/outputs" "$GITOPSCTR_OUTPUTS"'}}}`)
	s.Do("write app/release v1; deploy dev; mark good desired/dev")
	s.checkQuotes("the log of a deployment", s.Stderr)
	s.Do("write app/release v2; push")
}

// leak runs each command that prints the secret, and then reports the secret as an output.
func (s leakingScript) leak() {
	s.plan()
	s.drift()
	s.fail()
	s.record()
}

func (s leakingScript) give(name, text string) { gittest.Write(s.T, filepath.Join(s.dir, name), text) }

// checkQuotes checks a place that must have the tool's output.
func (s leakingScript) checkQuotes(place, text string) {
	s.T.Helper()
	if !strings.Contains(text, marker) {
		s.T.Fatalf("%s lacks the tool's output:\n%s", place, text)
	}
	s.checkHidden(s.T, place, text)
}

// command runs the CLI, and checks its exit code and its streams.
func (s leakingScript) command(want int, args ...string) {
	s.T.Helper()
	if got := s.Command(args...); got != want {
		s.T.Fatalf("%s: want the exit code %d, got %d:\n%s", args[0], want, got, s.Output())
	}
	s.checkHidden(s.T, "the output of "+args[0], s.Output())
}

// job runs the Action, and checks its exit code, its log with the annotations, its summary and its headline.
func (s leakingScript) job(want int, event string, payload map[string]any, inputs ...string) {
	s.T.Helper()
	variables := map[string]string{"GITHUB_EVENT_NAME": event, "GITHUB_RUN_ID": "1", "GITHUB_REPOSITORY": forgetest.Repository,
		"GITHUB_SERVER_URL": "https://forge.test", "GITHUB_API_URL": s.forge.URL}
	if got := s.EventJob(payload, variables, append(inputs, "environment=dev", "github-token=job-token")...); got != want {
		s.T.Fatalf("%s: want the exit code %d, got %d:\n%s", event, want, got, s.Stdout)
	}
	s.checkQuotes("the log of "+event, s.Stdout)
	s.checkQuotes("the summary of "+event, s.Summary())
	s.checkHidden(s.T, "the headline of "+event, s.JobOutput("headline"))
}

func (s leakingScript) plan() {
	files := s.T.TempDir()
	s.command(0, "plan", "-e", "dev", "--output", "json", "--markdown", filepath.Join(files, "plan.md"),
		"--report", filepath.Join(files, "report"), "--plan-out", filepath.Join(files, "plan.json"))
	s.checkQuotes("the plan as JSON", s.Stdout)
	var written strings.Builder
	s.Check(fs.WalkDir(os.DirFS(files), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "plan.tfplan" { // a saved plan is the tool's own file, and has its state
			return err
		}
		data, err := fs.ReadFile(os.DirFS(files), name)
		written.Write(data)
		return err
	}))
	s.checkQuotes("a file of the plan", written.String())

	head := s.Revision("HEAD")
	s.forge.AddIssue(forgetest.Issue{Number: 1, State: "closed", Head: "topic", HeadSHA: head, Base: "main", Merged: head})
	repository := map[string]any{"full_name": forgetest.Repository}
	s.job(0, "pull_request", map[string]any{"pull_request": map[string]any{"number": 1,
		"head": map[string]any{"ref": "topic", "sha": head, "repo": repository}, "base": map[string]any{"ref": "main", "repo": repository}}})
}

func (s leakingScript) drift() {
	s.command(1, "verify", "-e", "dev", "--output", "json")
	s.job(1, "schedule", nil, "operation=verify", "drift-issue=true")
}

func (s leakingScript) fail() {
	s.Check(os.Remove(filepath.Join(s.dir, "outputs")))
	s.job(1, "push", nil)
	s.command(1, "reconcile", "-e", "dev", "--unit", "app", "--yes", "--output", "json")
	s.checkQuotes("the failure as JSON", s.Stdout)
	s.command(0, "status", "-e", "dev")
	s.command(0, "describe", "-e", "dev", "unit", "app")
	s.command(0, "history", "-e", "dev")
}

func (s leakingScript) record() {
	spelling := s.whole[s.random.IntN(len(s.whole))]
	for _, text := range []string{spelling, s.decorated(spelling)} {
		quoted := escaped(text, `\u%04x`, func(r rune) bool { return r < ' ' || r == '"' || r == '\\' })
		s.give("outputs", `{"url": "db://`+quoted+`@db"}`)
		s.command(1, "reconcile", "-e", "dev", "--unit", "app", "--yes")
		s.Do(`stderr the output "url" contains`)
	}
}

func (s leakingScript) giveAsReason() {
	spelling := s.whole[s.random.IntN(len(s.whole))]
	for _, text := range []string{spelling, s.decorated(spelling)} {
		s.command(2, "hold", "-e", "dev", "--reason", "rotate "+text)
		s.Do("stderr the reason contains a secret")
		s.command(2, "rollback", "-e", "dev", "--to", s.Revision("good"), "--yes", "--reason", "rotate "+text)
		s.Do("stderr the reason contains a secret")
		s.Job("operation=hold", "environment=dev", "reason=rotate "+text)
		s.Do("stdout the reason contains a secret")
		s.checkHidden(s.T, "the job of a hold", s.Stdout+s.Summary())
	}
}

func (s leakingScript) checkForge() {
	s.checkQuotes("a comment", fmt.Sprint(s.forge.Comments(1)))
	s.checkQuotes("an issue", fmt.Sprint(s.forge.Issues()))
}

// checkHistory checks the message and the files of every commit on every branch.
func (s leakingScript) checkHistory() {
	for branch, head := range s.Remote.Branches() {
		for next := []string{head}; len(next) > 0; next = next[1:] {
			commit, err := s.Remote.Read(next[0])
			s.Check(err)
			s.checkHidden(s.T, "a commit of "+branch, fmt.Sprint(commit.Message, commit.Files))
			next = append(next, commit.Parents...)
		}
	}
}
