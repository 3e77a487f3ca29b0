package terraform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A session is one operation on one Unit: where the tool runs, with what, and where its files are. Every file of it holds
// values that may be secret, so all are for the owner only and outside of the source.
type session struct {
	driver  *Driver
	unit    driver.Unit
	spec    spec
	tool    tool
	dir     string // working directory: the root module
	env     []string
	varFile string // "" when there are no variables
	// planFile is where the tool writes its plan; ReportDir gets a copy.
	planFile string
	release  func()
	// warned are the warnings of the plan.
	warned warnings
	// held is the text of the plan, until it is known what is secret in it.
	held   *heldText
	silent bool // the last step that succeeded said nothing
}

// open checks the Unit and prepares everything but the tool's own initialization.
func (d *Driver) open(ctx context.Context, u driver.Unit) (*session, error) {
	spec, err := parseSpec(u.Spec)
	if err != nil {
		return nil, err
	}
	s := &session{
		driver: d, unit: u, spec: spec, dir: filepath.Join(u.SourceDir, spec.Path),
		planFile: filepath.Join(u.TempDir, planName), release: func() {},
	}
	if info, err := os.Stat(s.dir); err != nil || !info.IsDir() {
		return nil, invalid("/source/path", fmt.Sprintf("the source has no directory %q", spec.Path),
			"correct the path, or add the directory")
	}
	if s.tool, err = d.tools.choose(ctx, s.dir, spec.Path); err != nil {
		return nil, err
	}
	if text := s.tool.otherTool(s.dir); text != "" {
		s.warned.add(text)
	}
	s.env = d.providers.environment(s.dir)
	s.hideVariables()
	if err := s.prepareFiles(); err != nil {
		return nil, &driver.Error{Op: "prepare " + s.tool.Name, Err: err}
	}
	if d.dataDir != nil {
		if err := d.dataDir.Acquire(ctx, 1); err != nil {
			return nil, &driver.Error{Op: s.tool.Name, Detail: "cancelled while it waited for TF_DATA_DIR, which all Units share", Err: err}
		}
		s.release = func() { d.dataDir.Release(1) }
	}
	return s, nil
}

func (s *session) close() {
	s.held.release()
	s.release()
}

const (
	planName     = "plan.tfplan"
	planTextName = "plan.txt"
	privateFile  = 0o600
	privateDir   = 0o700
)

func (s *session) prepareFiles() error {
	if len(s.spec.Variables.Fields()) > 0 {
		s.varFile = filepath.Join(s.unit.TempDir, "unit.tfvars.json")
		if err := os.WriteFile(s.varFile, document.CanonicalJSON(s.spec.Variables), privateFile); err != nil {
			return err
		}
	}
	if s.unit.ReportDir == "" {
		return nil
	}
	if err := outfile.MkdirAll(s.unit.ReportDir, privateDir, s.unit.ReportTrees...); err != nil {
		return err
	}
	for _, name := range []string{planName, planTextName} {
		if err := outfile.Remove(filepath.Join(s.unit.ReportDir, name), s.unit.ReportTrees...); err != nil {
			return err
		}
	}
	return nil
}

// step is one command of the tool.
type step struct {
	name string // the subcommand, as messages say it
	args []string
	// stdout captures standard output, which then is not shown.
	stdout io.Writer
	// quiet keeps the command out of the transcript, held lets its text wait there for what is secret.
	quiet, held bool
	// effects tells that the step changes more than the session's own files.
	effects bool
	// warnings takes in what the tool warns of.
	warnings *warnings
	// progress receives the redacted output as well.
	progress io.Writer
	// ok are exit codes besides 0 that are no failure.
	ok []int
}

// run runs one step and returns its exit code. After a failure the report's plan.txt says what the tool said.
func (s *session) run(ctx context.Context, st step) (int, error) {
	var said boundedBuffer
	log := io.Writer(&said)
	switch {
	case st.held:
		s.held = &heldText{to: s.unit.Log, mask: s.driver.options.Mask, path: filepath.Join(s.unit.TempDir, "plan.log"),
			shown: headBuffer{limit: maxPlanText}}
		log = io.MultiWriter(&said, s.held)
	case !st.quiet:
		log = io.MultiWriter(&said, s.unit.Log)
	}
	if st.warnings != nil {
		log = io.MultiWriter(log, st.warnings)
	}
	if st.progress != nil {
		log = io.MultiWriter(log, st.progress)
	}
	c := driver.Command{
		Name: s.tool.Name + " " + st.name,
		Path: s.tool.Path, Args: append([]string{st.name}, st.args...), Dir: s.dir, Env: s.env,
		Log: log, Stdout: st.stdout, Mask: s.driver.options.Mask, Grace: s.driver.options.Timeouts.Grace, ReadOnly: !st.effects,
	}
	before := s.leftovers()
	err := s.keepLeftovers(st, before, c.Run(ctx))
	if code, ok := driver.ExitCode(err); ok && ctx.Err() == nil {
		for _, fine := range st.ok {
			if code == fine {
				return code, nil
			}
		}
	}
	if err == nil {
		s.silent = said.String() == ""
		return 0, nil
	}
	if st.held {
		s.learnState(ctx)
		s.held.release()
	}
	text := s.driver.options.Mask.String(said.String())
	if text == "" {
		text = c.Name + " failed without a word\n"
	}
	if reportErr := s.report(planTextName, []byte(text)); reportErr != nil {
		return 0, errors.Join(err, reportErr)
	}
	return 0, explainLock(err, text)
}

func (s *session) init(ctx context.Context) error {
	args := []string{"-input=false", "-no-color"}
	for _, entry := range s.spec.Backend {
		args = append(args, "-backend-config="+entry)
	}
	if err := s.driver.providers.install(ctx, s.dir, s.spec.SourceRevision+" "+s.spec.Path, func() error {
		_, err := s.run(ctx, step{name: "init", args: args})
		return err
	}); err != nil {
		return err
	}
	if s.silent { // a wrapper may keep quiet what terraform tells
		if _, err := os.Stat(s.dataDir()); err != nil {
			return s.isOther("init", s.tool.Path+" said nothing and initialized nothing", nil)
		}
	}
	return s.keepsState()
}

// isOther is the fault of a tool that ends well and does not do what terraform does.
func (s *session) isOther(step, detail string, err error) error {
	return &driver.Error{Op: s.tool.Name + " " + step, Detail: detail, Err: err,
		Fix: "see that it is terraform or tofu: --terraform, the input terraform or GITOPSCTR_TERRAFORM chose it, else PATH"}
}

// plan writes the plan file. It returns whether the plan has changes, which is known with -detailed-exitcode only.
func (s *session) plan(ctx context.Context, flags ...string) (changed bool, err error) {
	args := append([]string{"-input=false", "-no-color", "-out=" + s.planFile}, s.variables()...)
	code, err := s.run(ctx, step{name: "plan", args: append(args, flags...), warnings: &s.warned, ok: []int{2}, held: true})
	if err != nil {
		return false, err
	}
	if err := os.Chmod(s.planFile, privateFile); err != nil {
		return false, s.isOther("plan", s.tool.Path+" wrote no plan file", err)
	}
	if s.unit.ReportDir != "" {
		if err := s.copyPlan(); err != nil {
			return false, &driver.Error{Op: "copy the plan", Err: err}
		}
	}
	return code == 2, nil
}

// showPlan returns the plan as the tool shows it to people, and writes it to the report. What is returned has a limit; the
// report has all.
func (s *session) showPlan(ctx context.Context) (_ string, err error) {
	text := &headBuffer{limit: maxPlanText}
	to := io.Writer(text)
	if s.unit.ReportDir != "" {
		f, openErr := outfile.Create(filepath.Join(s.unit.ReportDir, planTextName), privateFile, s.unit.ReportTrees...)
		if openErr != nil {
			return "", &driver.Error{Op: "write the report", Err: openErr}
		}
		defer func() {
			if closeErr := f.Close(); closeErr != nil && err == nil {
				err = &driver.Error{Op: "write the report", Err: closeErr}
			}
		}()
		to = io.MultiWriter(text, f)
	}
	lines := driver.NewLines(to, s.driver.options.Mask)
	if _, err := s.run(ctx, step{name: "show", args: []string{"-no-color", s.planFile}, stdout: lines, quiet: true}); err != nil {
		return "", err
	}
	if err := lines.Close(); err != nil {
		return "", &driver.Error{Op: "write the report", Err: err}
	}
	return text.String(), nil
}

// maxPlanText is how much of the plan's text is kept for reports, in bytes.
const maxPlanText = 8 << 20

// headBuffer keeps the first part of what is written to it.
type headBuffer struct {
	data  strings.Builder
	limit int
	left  int64
}

func (b *headBuffer) Write(p []byte) (int, error) {
	if b.left == 0 && b.data.Len()+len(p) <= b.limit {
		b.data.Write(p)
	} else {
		b.left += int64(len(p))
	}
	return len(p), nil
}

func (b *headBuffer) String() string {
	if b.left == 0 {
		return b.data.String()
	}
	return fmt.Sprintf("%s\n… %d more bytes left out; a report directory gets the whole text …\n", b.data.String(), b.left)
}

// copyPlan copies the plan into the report, for its owner only.
func (s *session) copyPlan() error {
	in, err := os.Open(s.planFile)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := outfile.Create(filepath.Join(s.unit.ReportDir, planName), privateFile, s.unit.ReportTrees...)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

func (s *session) apply(ctx context.Context, planned driver.Changes) error {
	args := append([]string{"-auto-approve", "-input=false", "-no-color"}, s.lock()...)
	return s.change(ctx, step{name: "apply", args: append(args, s.planFile)}, planned)
}

func (s *session) destroy(ctx context.Context) error {
	s.learnState(ctx)
	args := append([]string{"-auto-approve", "-input=false", "-no-color"}, s.lock()...)
	return s.change(ctx, step{name: "destroy", args: append(args, s.variables()...)}, driver.Changes{})
}

func (s *session) variables() []string {
	if s.varFile == "" {
		return nil
	}
	return []string{"-var-file=" + s.varFile}
}

// lock says how long to wait for the state's lock, for the commands that take it.
func (s *session) lock() []string {
	if wait := s.driver.options.Timeouts.Lock; wait > 0 {
		return []string{"-lock-timeout=" + wait.Round(time.Second).String()}
	}
	return nil
}

// report writes a file of the report that the user asked for, if he did.
func (s *session) report(name string, data []byte) error {
	if s.unit.ReportDir == "" {
		return nil
	}
	if err := outfile.Write(filepath.Join(s.unit.ReportDir, name), data, privateFile, s.unit.ReportTrees...); err != nil {
		return &driver.Error{Op: "write the report", Err: err}
	}
	return nil
}

// boundedBuffer keeps the last part of what is written to it.
type boundedBuffer struct{ data []byte }

const reportLimit = 1 << 20

func (b *boundedBuffer) Write(p []byte) (int, error) {
	b.data = append(b.data, p...)
	if len(b.data) > 2*reportLimit {
		b.data = append(b.data[:0], b.data[len(b.data)-reportLimit:]...)
	}
	return len(p), nil
}

func (b *boundedBuffer) String() string { return string(b.data[max(0, len(b.data)-reportLimit):]) }
