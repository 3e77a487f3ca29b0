package export

import "github.com/gitopsctr/gitopsctr/internal/report"

type jsonForecast struct {
	Certainty report.Certainty `json:"certainty"`
	Awaited   []jsonAwaited    `json:"awaited"`
	Fallbacks []jsonFallback   `json:"fallbacks"`
	Changed   bool             `json:"changed"`
	Diff      string           `json:"diff"`
	Teardown  bool             `json:"teardown"`
	Remade    bool             `json:"remade,omitempty"`
}

type jsonAwaited struct {
	Value   string `json:"value"`
	Pointer string `json:"pointer"`
	Cause   string `json:"cause"`
	Unknown bool   `json:"unknown,omitempty"`
}

type jsonFallback struct {
	Pointer   string `json:"pointer"`
	Reference string `json:"reference"`
}

func jsonForecastOf(f *report.Forecast) *jsonForecast {
	if f == nil {
		return nil
	}
	out := &jsonForecast{
		Certainty: f.Certainty, Changed: f.Changed, Diff: f.Diff, Teardown: f.Teardown, Remade: f.Remade,
		Awaited: make([]jsonAwaited, len(f.Awaited)), Fallbacks: make([]jsonFallback, len(f.Fallbacks)),
	}
	for i, a := range f.Awaited {
		out.Awaited[i] = jsonAwaited{a.Value, a.At, a.Cause, a.Unknown}
	}
	for i, b := range f.Fallbacks {
		out.Fallbacks[i] = jsonFallback{b.At, b.Reference}
	}
	return out
}
