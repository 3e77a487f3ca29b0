package cluster

import (
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilnet "k8s.io/apimachinery/pkg/util/net"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// NewWarnings returns the warnings with which the server has accepted writes and dry runs since the last call, such as for a field that
// it drops. Each is returned only once, with the objects that have caused it so far. They may quote secrets.
func (c *Cluster) NewWarnings() (lines []string) {
	const shownObjects = 3
	w := c.warnings
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, text := range slices.Sorted(maps.Keys(w.objects)) {
		if w.returned[text] {
			continue
		}
		w.returned[text] = true
		objects := slices.Compact(slices.Sorted(slices.Values(w.objects[text])))
		lines = append(lines, "the server warns about "+wording.Some(objects, shownObjects)+": "+text)
	}
	return lines
}

type ignoreWarningsKey struct{}

// IgnoreWarnings returns a context for dry runs of writes that the Unit will not make. NewWarnings leaves out their warnings.
func IgnoreWarnings(ctx context.Context) context.Context {
	return context.WithValue(ctx, ignoreWarningsKey{}, true)
}

// warnings are the server's warnings on one Cluster, by their text.
type warnings struct {
	mu       sync.Mutex
	objects  map[string][]string
	returned map[string]bool
}

func (w *warnings) add(text string, about manifest.ID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.objects[text] = append(w.objects[text], about.String())
}

// A warningRecorder is the HTTP transport that collects warnings. client-go's own handler gets only their text, which names no object.
type warningRecorder struct {
	next     http.RoundTripper
	warnings *warnings
}

// WrappedRoundTripper lets client-go cancel a request.
func (r warningRecorder) WrappedRoundTripper() http.RoundTripper { return r.next }

func (r warningRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := r.next.RoundTrip(request)
	if err != nil || !acceptsWrite(request, response) {
		return response, err
	}
	headers, _ := utilnet.ParseWarningHeaders(response.Header.Values("Warning")) // it skips the malformed ones
	if len(headers) == 0 {
		return response, nil
	}
	body, err := io.ReadAll(response.Body)
	_ = response.Body.Close() // it was only read
	if err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	var written unstructured.Unstructured
	if isJSON := written.UnmarshalJSON(body) == nil; isJSON { // only Helm's own records are written in another format
		for _, header := range headers {
			r.warnings.add(header.Text, manifest.IDOf(&written))
		}
	}
	return response, nil
}

// acceptsWrite reports whether a response accepts the content of an object. The warnings of reads are about deprecated types, which the
// Unit need not use.
func acceptsWrite(request *http.Request, response *http.Response) bool {
	writes := slices.Contains([]string{http.MethodPost, http.MethodPut, http.MethodPatch}, request.Method)
	ignored := request.Context().Value(ignoreWarningsKey{}) != nil
	return writes && !ignored && response.StatusCode < http.StatusMultipleChoices
}
