package registry

import "testing"

func TestECRHosts(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]ecrHost{
		"dkr-ecr.eu-west-1.on.aws":                       {region: "eu-west-1", dualStack: true},
		"dkr-ecr-fips.us-gov-west-1.on.aws":              {region: "us-gov-west-1", dualStack: true, fips: true},
		"dkr-ecr.cn-north-1.on.amazonwebservices.com.cn": {region: "cn-north-1", dualStack: true},
		"dkr.ecr.eu-west-1.amazonaws.com":                {region: "eu-west-1"},
		"dkr.ecr.eusc-de-east-1.amazonaws.eu":            {region: "eusc-de-east-1"},
		"dkr.ecr.eusc-de-east-1.amazonaws.eu.test":       {},
		"dkr.ecr.eusc-de-east-1.amazonaws.eu.cn":         {},
		"dkr.ecr.eu-west-1.on.aws":                       {},
		"dkr-ecr.eu-west-1.on.aws.example.test":          {},
	} {
		if got, ok := parseECRHost("123456789012." + host); got != want || ok != (want.region != "") {
			t.Errorf("%s: want %+v, got %+v, %t", host, want, got, ok)
		}
	}
}
