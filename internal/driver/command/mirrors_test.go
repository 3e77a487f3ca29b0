package command

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestScriptsThatWouldDeleteABuildResult(t *testing.T) {
	t.Parallel()
	const result = "app/public/build"
	files := fstest.MapFS{
		"app/.gitignore":   {Data: []byte("/public/build/\n")},
		"app/artisan":      {Data: []byte("#!/usr/bin/env php\nrequire 'public/build';")},
		"app/assets.sh":    {Data: []byte("mkdir public/build")},
		"app/bin/deploy":   {Data: []byte("#!/bin/bash\ncd \"$(dirname \"$0\")/..\"\n# Ship the build.\nrsync -a \\\n  --delete . \"$TARGET\"")},
		"app/login.sh":     {Data: []byte("set -eu\neval \"$(ssh-agent -s)\"\necho \"$KEY\" | tr -d '\\r' | ssh-add -")},
		"app/compile.sh":   {Data: []byte("composer install")},
		"app/loop.sh":      {Data: []byte("sh loop.sh")},
		"app/globs":        {Data: []byte("# results\nb*d/\n")},
		"app/docs/a.html":  {},
		"app/public/index": {},
	}
	for script, want := range map[string]bool{
		"rsync -a --delete ./ host:/srv/www/":                            true,
		"rsync -a --delete-after public/* host:/srv/build":               true,
		`rsync -a --del "$PWD/" host:www > log 2>&1`:                     true,
		"rsync -a --delete --exclude .gitignore ./ host:www":             true,
		"rsync -a --delete ./ host:www; ssh host php artisan migrate":    true,
		"ssh host 'cd /srv && ./stop'; rsync -a --delete ./ host:www":    true,
		"cd .. && rsync -a --delete app/ host:www":                       true,
		"aws s3 sync public s3://site --delete":                          true,
		"gsutil -m rsync -r -d public gs://site":                         true,
		"rclone sync public remote:site":                                 true,
		"./bin/deploy":                                                   true,
		"rsync -a ./ host:www":                                           false,
		"rsync -a --delete docs/ host:www":                               false,
		"cd docs && rsync -a --delete ./ host:www":                       false,
		"rsync -a --delete host:www/ ./":                                 false,
		"rsync -a --delete --exclude=/public/build ./ host:www":          false,
		"rsync -a --delete --exclude={.git,'build'} ./ host:www":         false,
		"rsync -a --delete --exclude-from=.gitignore ./ host:www":        false,
		"rsync -a --delete --filter=':- .gitignore' ./ host:www":         false,
		"sh assets.sh; rsync -a --delete ./ host:www":                    false,
		"git push --delete . old; find . -delete # rsync --delete . www": false,
		"rsync -a --delete ./ host:www; pm2 restart public/build/a.js":   true,
		"rsync -a --delete --exclude docs ./ host:www":                   true,
		"rsync -a --delete --exclude public ./ host:www":                 false,
		"rsync -a --delete --exclude-from=globs ./ host:www":             false,
		"rsync -a --delete ./ host:www; make":                            true,
		"mkdir -p ~/.ssh; rsync -a --delete ./ host:www":                 true,
		"echo $KEY > id; chmod 600 id; rsync -a --delete . host:www":     true,
		"ssh-keyscan host >> hosts 2>&1; rsync -a --delete . host:www":   true,
		"TO='a b'; for h in $TO; do rsync -a --delete . $h:www; done":    true,
		"if [ -z $TO ]; then exit 1; fi; rsync -a --delete . $TO":        true,
		". ./login.sh; chmod +x bin/deploy; bin/deploy":                  true,
		"rsync -a --delete docs/ host:a; rsync -a --delete . host:b":     true,
		"npm ci && rsync -a --delete ./ host:www":                        false,
		"CI=1 hugo; rsync -a --delete ./ host:www":                       false,
		"(cd docs && make); rsync -a --delete ./ host:www":               false,
		"sh compile.sh; rsync -a --delete ./ host:www":                   false,
		"sh -c 'npm ci && rsync -a --delete ./ host:www'":                false,
		"npm ci; ./bin/deploy":                                           false,
		"make && rsync -a --delete ./ host:www":                          false,
		"npm run build; rsync -a --delete ./ host:www":                   false,
		"sh loop.sh": false,

		"sh -c 'cd public && rsync -a --delete ./ host:www'":        true,
		"ssh host 'cd /srv && rsync -a --delete ./ /www'":           false,
		"ssh host <<EOF\n./stop\nEOF\nrsync -a --delete . host:www": true,
		"cat > skip <<EOF\nbuild\nEOF\nrsync --delete . host:www":   false,
		"echo 'Ship; then wait'; rsync -a --delete . host:www":      true,
		"V=$(git rev-parse HEAD); rsync -a --delete . host:$V":      true,
		`echo "$(rsync -a --delete . host:www)"`:                    true,
		"(cd docs); rsync -a --delete . host:www":                   true,
		"up() { rsync -a --delete . host:www; }; up":                true,
		"up() {\nrsync -a --delete . host:www\n}\nmake; up":         false,

		// The parser rejects these.
		"TO=\"${{ vars.TO }}\"\nrsync -a --delete . $TO":            true,
		"if [[ $1 == <1-5> ]]; then\nrsync --delete . host:www\nfi": true,
		"rsync -a --delete . host:www; echo 'done":                  true,
		"#!/bin/node\nexecSync('rsync -a --delete . host:www')":     true,
	} {
		m := readMirrors(files, "app", script)
		copies := slices.ContainsFunc(m.sources, func(dir string) bool { return strings.HasPrefix(result, dir+"/") })
		if got := copies && !m.mentions(result); got != want {
			t.Errorf("%s: want that it deletes %s: %t, got %t", script, result, want, got)
		}
	}
}
