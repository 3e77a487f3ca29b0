package export

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// WriteSARIF writes problems as a SARIF 2.1.0 log, which code scanning and editors read. Paths are relative to the repository
// root.
func WriteSARIF(w io.Writer, version string, problems []report.Problem) error {
	run := sarifRun{Results: []sarifResult{}}
	run.Tool.Driver.Name = "gitopsctr"
	run.Tool.Driver.Version = version
	for _, p := range problems {
		result := sarifResult{RuleID: "document", Level: sarifLevel(p.Severity)}
		result.Message.Text = sarifText(p)
		if p.Position.File != "" {
			location := sarifLocation{}
			location.Physical.Artifact.URI = p.Position.File
			if p.Position.Line > 0 {
				location.Physical.Region = &sarifRegion{p.Position.Line, p.Position.Column}
			}
			result.Locations = []sarifLocation{location}
		}
		run.Results = append(run.Results, result)
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	log := sarifLog{Schema: "https://json.schemastore.org/sarif-2.1.0.json", Version: "2.1.0", Runs: []sarifRun{run}}
	if err := encoder.Encode(log); err != nil {
		return fmt.Errorf("write SARIF: %w", err)
	}
	return nil
}

// sarifText is a problem without its file and line, which SARIF has in fields of their own.
func sarifText(p report.Problem) string {
	p.Position.File = ""
	p.Position.Line = 0
	p.Position.Column = 0
	return p.String()
}

func sarifLevel(s report.Severity) string {
	if s == report.Notice {
		return "note"
	}
	return string(s)
}

type sarifLog struct {
	Schema  string     `json:"$schema"`
	Version string     `json:"version"`
	Runs    []sarifRun `json:"runs"`
}

type sarifRun struct {
	Tool struct {
		Driver struct {
			Name    string `json:"name"`
			Version string `json:"version"`
		} `json:"driver"`
	} `json:"tool"`
	Results []sarifResult `json:"results"`
}

type sarifResult struct {
	RuleID  string `json:"ruleId"`
	Level   string `json:"level"`
	Message struct {
		Text string `json:"text"`
	} `json:"message"`
	Locations []sarifLocation `json:"locations,omitempty"`
}

type sarifLocation struct {
	Physical struct {
		Artifact struct {
			URI string `json:"uri"`
		} `json:"artifactLocation"`
		Region *sarifRegion `json:"region,omitempty"`
	} `json:"physicalLocation"`
}

type sarifRegion struct {
	StartLine   int `json:"startLine"`
	StartColumn int `json:"startColumn,omitempty"`
}
