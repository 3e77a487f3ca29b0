package manifests

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime/metrics"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/kustomize"
)

// RenderArgument makes the program run [RenderChild] when it is the only argument.
const RenderArgument = "render-chart-for-gitopsctr"

const (
	// maxMemory bounds the heap of a rendering. Charts need some tens of MiB.
	maxMemory       = 1 << 30
	exitOutOfMemory = 3
)

// A renderRequest has exactly one field set.
type renderRequest struct {
	Chart     *chart.Request
	Kustomize *kustomize.Request
}

type renderResponse struct {
	// Rendering is the result. For a kustomization, only its Manifest is set.
	Rendering chartRendering
	Err       string
	// UnusedImages are the names in materialize.images that replace nothing in a kustomization.
	UnusedImages []string
	// Missing are chart dependencies that a further request must supply.
	Missing []chart.Dependency
}

// runChild renders in a separate process. Templates are programs, and one that never ends or allocates gigabytes cannot be
// stopped from within. The process has no secrets and no PATH.
func (d *Driver) runChild(ctx context.Context, r driver.Rendering, op string, request renderRequest) (response renderResponse, err error) {
	var input bytes.Buffer
	if err := gob.NewEncoder(&input).Encode(request); err != nil {
		return response, err
	}
	limited, cancel := context.WithTimeoutCause(ctx, d.options.RenderTimeout, fmt.Errorf("it took more than %s", d.options.RenderTimeout))
	defer cancel()
	output := driver.Head{Most: 2 * maxPayload}
	command := driver.Command{
		Name: op, Path: d.options.Program, Args: []string{RenderArgument}, Dir: r.TempDir, Env: []string{"HOME=" + r.TempDir, "TZ=UTC"},
		Stdin: &input, Stdout: &output, Log: r.Log, Mask: d.options.Mask, ReadOnly: true,
		Grace: 1, // kill it at once on cancellation, since it has nothing to clean up
	}
	err = command.Run(limited)
	encoded, overflow := output.Bytes()
	switch {
	case overflow != nil:
		return response, tooLarge(op)
	case err != nil && limited.Err() != nil && ctx.Err() == nil:
		return response, &driver.Error{Op: op, Detail: context.Cause(limited).Error(), Fix: "look for an endless loop in a template", Err: err}
	case err != nil:
		return response, err
	}
	if err := gob.NewDecoder(bytes.NewReader(encoded)).Decode(&response); err != nil {
		return response, &driver.Error{Op: op, Err: fmt.Errorf("read the rendered manifests: %w", err)}
	}
	return response, nil
}

// RenderChild is the main function of the rendering process, and returns its exit code.
func RenderChild(stdin io.Reader, stdout, stderr io.Writer) int {
	var request renderRequest
	err := gob.NewDecoder(stdin).Decode(&request)
	if err != nil {
		_, _ = fmt.Fprintf(stderr, "this command is for gitopsctr itself: %v\n", err)
		return 2
	}
	go boundMemory(stderr)
	http.DefaultTransport = offline{}
	var response renderResponse
	switch {
	case request.Kustomize != nil:
		response.Rendering.Manifest, response.UnusedImages, err = kustomize.Build(*request.Kustomize)
	case request.Chart != nil:
		response.Rendering, err = examineChart(context.Background(), *request.Chart)
	}
	if err != nil {
		response.Err = strings.TrimSpace(err.Error())
	}
	if missing, ok := errors.AsType[*chart.MissingError](err); ok {
		response.Missing = missing.Charts
	}
	if err := gob.NewEncoder(stdout).Encode(response); err != nil {
		_, _ = fmt.Fprintln(stderr, err)
		return 1
	}
	return 0
}

// offline is an HTTP transport that refuses all requests. It is needed because kustomize accepts a URL wherever it accepts a file
// name.
type offline struct{}

func (offline) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("remote files are not supported; commit the file to the repository")
}

// boundMemory ends the process as soon as its heap exceeds maxMemory. It never returns.
func boundMemory(stderr io.Writer) {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	for range time.Tick(10 * time.Millisecond) {
		metrics.Read(sample)
		if sample[0].Value.Uint64() > maxMemory {
			_, _ = fmt.Fprintf(stderr, "its templates use more than %d MiB of memory\n", maxMemory>>20)
			os.Exit(exitOutOfMemory)
		}
	}
}
