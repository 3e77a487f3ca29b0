package registry

import (
	"net/http"
	"strconv"
	"time"
)

// maxWait is the longest that a registry's wish to be asked later is granted, and maxAgain how often for one request.
const (
	maxWait  = time.Minute
	maxAgain = 3
)

// patient asks again when a registry that is too busy says when to come back (RFC 9110, 10.2.3). It waits no longer than the
// request's own context lasts; a wish without end is handed on as the answer that it is.
type patient struct{ to http.RoundTripper }

func (p patient) RoundTrip(r *http.Request) (*http.Response, error) {
	for again := 0; ; again++ {
		answer, err := p.to.RoundTrip(r)
		if err != nil || again == maxAgain {
			return answer, err
		}
		wait, ok := retryAfter(answer)
		if deadline, limited := r.Context().Deadline(); !ok || wait > maxWait || limited && time.Now().Add(wait).After(deadline) {
			return answer, nil
		}
		if r, ok = repeated(r); !ok {
			return answer, nil
		}
		_ = answer.Body.Close() // nothing of it is read
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-r.Context().Done():
			timer.Stop()
			return nil, r.Context().Err()
		}
	}
}

// retryAfter is how long a busy server wants to be left alone; ok is false when it does not say.
func retryAfter(answer *http.Response) (wait time.Duration, ok bool) {
	if answer.StatusCode != http.StatusTooManyRequests && answer.StatusCode != http.StatusServiceUnavailable {
		return 0, false
	}
	text := answer.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	if at, err := http.ParseTime(text); err == nil {
		return max(time.Until(at), 0), true
	}
	return 0, false
}

// repeated is the request once more; ok is false when its body is gone.
func repeated(r *http.Request) (_ *http.Request, ok bool) {
	if r.Body == nil || r.Body == http.NoBody {
		return r, true
	}
	if r.GetBody == nil {
		return r, false
	}
	body, err := r.GetBody()
	if err != nil {
		return r, false
	}
	r = r.Clone(r.Context())
	r.Body = body
	return r, true
}
