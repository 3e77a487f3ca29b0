package demo

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// A Tour shows the three uses of the Action in a Workspace. It plays the team and the forge: it makes each event happen, starts its job, and
// quotes the files that the job has read and written.
type Tour struct {
	Workspace *Workspace
	// Out receives the explanations and the quotes.
	Out io.Writer
	// RunJob runs the Action, shows its progress and returns its log.
	RunJob func(ctx context.Context, job Job) (Log, error)
}

// Facts that both examples share.
const (
	consumerFile = "deployment/environments/dev/units/app.yaml"
	producerFile = "deployment/environments/dev/units/infrastructure.yaml"
	// domain is a setting of the producer. It reaches the consumer as a part of the output api_url.
	domain = "dev.example.test"
)

// Run plays a push, a pull request and a schedule. It ends with the clone on main, and both Units deployed from there.
func (t Tour) Run(ctx context.Context) error {
	if err := t.push(ctx); err != nil {
		return err
	}
	if err := t.pullRequest(ctx); err != nil {
		return err
	}
	return t.schedule(ctx)
}

func (t Tour) push(ctx context.Context) error {
	t.sayf("One workflow step, the Action with \"environment: dev\", handles these three events.")
	t.sayf("\n1. A push deploys two Units. app refers to an output of infrastructure:")
	if err := t.quote(ctx, "main", consumerFile, "fromReceipt"); err != nil {
		return err
	}
	if _, err := t.run(ctx, Push); err != nil {
		return err
	}
	t.sayf("   The Receipt of infrastructure records that output, and app was deployed with it:")
	if err := t.quote(ctx, "gitopsctr/observed/dev", "units/infrastructure.yaml", domain); err != nil {
		return err
	}
	return t.quote(ctx, "gitopsctr/desired/dev", "units/app.yaml", domain)
}

func (t Tour) pullRequest(ctx context.Context) error {
	w := t.Workspace
	t.sayf("\n2. A pull request changes the domain of infrastructure. Both Units are planned:")
	if err := replaceIn(filepath.Join(w.Repository, producerFile), domain, "new.example.test"); err != nil {
		return err
	}
	err := w.gitAll(ctx, [][]string{
		{"checkout", "-b", proposedBranch},
		{"commit", "--all", "--message=Move to a new domain"},
		{"push", "origin", proposedBranch},
	})
	if err != nil {
		return err
	}
	log, err := t.run(ctx, PullRequest)
	if err != nil {
		return err
	}
	for _, a := range log.annotations() {
		t.sayf("   The annotation on line %s of %s:\n    | %s", a.line, a.file, strings.ReplaceAll(a.message, "\n", "\n    | "))
	}
	t.sayf("   The pull request stays unmerged. Its job summary has the whole plan:\n    %s", w.summaryFile(PullRequest))
	_, err = w.git(ctx, "checkout", "main")
	return err
}

func (t Tour) schedule(ctx context.Context) error {
	w := t.Workspace
	t.sayf("\n3. state/%s is edited by hand. A schedule with repair-drift finds and repairs that:", w.example.liveFile)
	if err := replaceIn(filepath.Join(w.dir, "state", w.example.liveFile), domain, "oops.example.test"); err != nil {
		return err
	}
	_, err := t.run(ctx, Schedule)
	return err
}

// run runs the job of an event at the clone's HEAD.
func (t Tour) run(ctx context.Context, event Event) (Log, error) {
	job, err := t.Workspace.newJob(ctx, event)
	if err != nil {
		return "", err
	}
	return t.RunJob(ctx, job)
}

// quote prints the lines of a file on a remote branch that contain text.
func (t Tour) quote(ctx context.Context, branch, file, text string) error {
	found, err := t.Workspace.git(ctx, "--git-dir", t.Workspace.remote(), "grep", "-h", "--fixed-strings", text, branch, "--", file)
	if err != nil {
		return err
	}
	t.sayf("    %s on %s", file, branch)
	for line := range strings.Lines(found) {
		t.sayf("    | %s", strings.TrimSpace(line))
	}
	return nil
}

func (t Tour) sayf(format string, values ...any) { _, _ = fmt.Fprintf(t.Out, format+"\n", values...) }

// replaceIn replaces a string throughout a file.
func replaceIn(file, old, replacement string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, []byte(strings.ReplaceAll(string(data), old, replacement)), 0o644)
}
