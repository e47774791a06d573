// @tools npm go
// @weight 2
// @timeout 1800

import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { released } from '../release/built.ts'
import { cloneOf, documented, projectWith, shell, tryShell, VERSION } from './project.ts'

/** Adds the kit to the project in the working directory. */
const ADD_KIT = `node '${resolve('scripts/kit.mjs')}' go --project "$PWD"`

/** Returns the files of a module with a test that imports the kit. */
const goProject = (importPath = 'example.com/shop/internal/samsa') => ({
  'go.mod': 'module example.com/shop\n\ngo 1.20\n',
  'shop.go': 'package shop\n\nfunc Broker() string {\n\treturn "samsa"\n}\n',
  'shop_test.go': `package shop

import (
	"testing"

	"${importPath}"
)

func TestOrder(t *testing.T) {
	broker := samsa.Isolated(t)
	broker.Produce("orders", "tea")
	broker.WaitForMessages("orders", 1)
}
`,
})
const PASSED = /^ok\s+example\.com\/shop\s/m
const executable = await released('executable')
const env = { GOBIN: temporaryDirectory(t), GOPROXY: 'off' }
const project = projectWith(t, goProject())
await shell(project, ADD_KIT, env)
const clone = await cloneOf(t, project)

t.test("the kit is an ordinary package, which does not affect the module's users", async (t) => {
  t.match(await shell(clone, 'go mod tidy; go vet ./...; go test ./...', env), PASSED)
  t.equal(await shell(clone, 'gofmt -l .'), '')
  t.equal(readFileSync(join(clone, 'go.mod'), 'utf8'), goProject()['go.mod'])
  t.match(
    readFileSync(join(clone, 'internal/samsa/samsa.go'), 'utf8'),
    containing(`by samsa ${VERSION}.`),
  )
  const user = projectWith(t, {
    'go.mod': `module example.com/user\n\ngo 1.27\n\nreplace example.com/shop => ${clone}\n`,
    'user.go': 'package user\n\nimport _ "example.com/shop"\n',
  })
  const modules = await shell(user, 'go mod tidy; go list -m -f {{.Path}} all', env)
  t.equal(modules, 'example.com/user\nexample.com/shop\n')
})

t.test('a missing or older executable is explained, and a newer one is accepted', async (t) => {
  const bin = temporaryDirectory(t)
  await shell(clone, `go test -c -o '${bin}/tests'`, env)
  const runTests = () => tryShell(bin, './tests', { PATH: bin })
  const install = (version: string): void => {
    const script = `#!/bin/bash\nexec '${executable}' "$@" > >(/bin/sed -u 's/"${VERSION}"/"${version}"/')\n`
    writeFileSync(join(bin, 'samsa'), script, { mode: 0o755 })
  }
  t.match(await runTests(), { code: 1, stdout: /neither on the PATH.*npm run kit -- go/ })
  install('0.4.9')
  const message = `version ${VERSION}, but ${bin}/samsa has the older version 0.4.9`
  t.match(await runTests(), { code: 1, stdout: containing(message) })
  writeFileSync(join(bin, 'samsa'), '#!/bin/sh\n[ "$1" = --version ] && echo 0.4.9\n')
  t.match(await runTests(), { code: 1, stdout: containing(message) }, 'it predates --json')
  install('10.0.0')
  t.match(await runTests(), { code: 0 })
})

t.test("an update replaces only the kit's files", async (t) => {
  await shell(join(project, 'internal/samsa'), 'cp seed.go former.go; echo package samsa > own.go')
  await shell(project, ADD_KIT, env)
  t.equal(await shell(project, 'git status --short'), '?? internal/samsa/own.go\n')
  const other = projectWith(t, { ...goProject(), 'internal/samsa/samsa.go': 'package samsa\n' })
  t.match(await tryShell(other, ADD_KIT, env), { code: 1, stderr: /contains other files/ })
})

t.test('a clone runs its tests with the command from a git URL', async (t) => {
  const script = await documented('go', 'npm exec')
  t.match(await shell(clone, script, { GOBIN: temporaryDirectory(t), GOFLAGS: '-count=1' }), PASSED)
})
