// Package bench measures whole processes: time, processor time and peak memory of the program on environments of up to
// 10,000 Units (docs/internals/performance.md). Nothing here runs without -bench.
package bench

import (
	"context"
	"fmt"
	"os"
	"runtime/pprof"
	"strconv"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
)

// childCommand is the variable that makes this program run one command in place of the tests: a driver in the process
// itself that does nothing costs less than any tool, so that the engine's own cost shows.
const childCommand = "GITOPSCTR_BENCH_COMMAND"

// wholeProgram is the command that runs the command line with the real drivers.
const wholeProgram = "gitopsctr"

func TestMain(m *testing.M) {
	if command := os.Getenv(childCommand); command != "" {
		os.Exit(child(command))
	}
	os.Exit(m.Run())
}

// child runs a command of the engine in the present directory.
func child(command string) int {
	app.BoundMemory()
	if file := os.Getenv("GITOPSCTR_BENCH_CPUPROFILE"); file != "" {
		out, err := os.Create(file)
		if err != nil {
			return fail(err)
		}
		defer func() { _ = out.Close() }()
		if err := pprof.StartCPUProfile(out); err != nil {
			return fail(err)
		}
		defer pprof.StopCPUProfile()
	}
	if command == wholeProgram {
		return app.Run()
	}
	err := idle(command)
	if file := os.Getenv("GITOPSCTR_BENCH_HEAPPROFILE"); file != "" {
		out, createErr := os.Create(file)
		if createErr != nil {
			return fail(createErr)
		}
		defer func() { _ = out.Close() }()
		if writeErr := pprof.Lookup("allocs").WriteTo(out, 0); writeErr != nil {
			return fail(writeErr)
		}
	}
	if err != nil {
		return fail(err)
	}
	return 0
}

func fail(err error) int {
	fmt.Fprintln(os.Stderr, err)
	return 1
}

// idle runs a command with a driver that does nothing.
func idle(command string) (err error) {
	temp, err := os.MkdirTemp("", "gitopsctr-bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	parallel, _ := strconv.Atoi(os.Getenv("GITOPSCTR_BENCH_PARALLEL")) // 0 is the number of CPUs
	e, err := engine.Open(context.Background(), engine.Config{
		Repository: ".", Directory: ".",
		Settings: runner.Settings{
			Temp: temp, Drivers: driver.NewRegistry(idleDriver{}), MaxParallel: parallel, LockDir: temp,
		},
	})
	if err != nil {
		return err
	}
	defer func() { _ = e.Close() }()
	request := apply.Request{Authored: true, SourceRevision: "HEAD"}
	request.Environment = "dev"
	ctx := context.Background()
	switch command {
	case "apply":
		_, err = e.Apply(ctx, request)
	case "plan":
		_, err = e.Plan(ctx, plan.Request{ApplyRequest: request})
	case "status":
		_, err = e.Status(ctx, engine.StatusRequest{Target: request.Target})
	default:
		_, err = e.Converge(ctx, converge.Request{ApplyRequest: request})
	}
	return err
}

// idleDriver stands in for terraform: it changes nothing and observes one fixed output.
type idleDriver struct {
	drivertest.Stub
}

func (idleDriver) Reconcile(_ context.Context, u driver.Unit) (driver.Result, error) {
	source := u.Spec.Get("source")
	return driver.Result{Result: document.NewMap(
		document.NewField("applied", document.NewMap(document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))),
		document.NewField("outputs", document.NewMap(document.NewField("url", document.NewString("x")))),
	)}, nil
}

func (idleDriver) Plan(context.Context, driver.Unit) (driver.Plan, error) {
	return driver.Plan{Outputs: document.NewMap(document.NewField("url", document.NewString("x")))}, nil
}
