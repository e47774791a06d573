import { execFileSync } from 'node:child_process'
import { renameSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Test, t } from '#tap'
import { fileWriter, record, samsa } from '../../../../support/schema-registry/schema-commands.ts'

const proto = (body: string): string => `syntax = "proto3"; ${body}`
const ORDER = proto('import "shop/money.proto"; message Order { Money total = 1; }')
const money = (type: string): string => proto(`message Money { ${type} units = 1; }`)
const check = (...args: string[]) => samsa(undefined, 'schemas', 'check', ...args)

/** Creates a repository whose branch `main` has these files. */
function repository(t: Test, files: Record<string, string | object>) {
  const file = fileWriter(t)
  const root = dirname(file('.gitignore', 'vendor\n'))
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: root,
    })
  const commit = (): void => {
    git('add', '--all')
    git('commit', '--quiet', '--no-gpg-sign', '--allow-empty', '--message', 'change')
  }
  for (const [name, content] of Object.entries(files)) file(name, content)
  git('init', '--quiet', '--initial-branch', 'main')
  commit()
  return { root, file, git, commit, path: (name: string) => join(root, name) }
}

t.test(
  'a file is compared with its version at a revision, with the imports of that revision',
  async (t) => {
    const { file, path } = repository(t, {
      'shop/order.proto': ORDER,
      'shop/money.proto': money('int64'),
    })
    const args = ['--against', 'main', path('shop/order.proto')]
    t.match(await check(...args), { out: /0 changed schemas, 1 unchanged/, code: 0 })
    file('shop/money.proto', money('string'))
    const { out, code } = await check(...args)
    t.match(
      out,
      /with main:shop\/order.proto \(old\).*\n.*No:\n.*Money.units .* int64 and read as string/,
    )
    t.match(out, /Consumers break at the level BACKWARD: .*order.proto$/)
    t.equal(code, 1)
    t.match(await check(...args, '--level', 'NONE'), { code: 0 })
    const json = JSON.parse((await check(...args, '--json')).out)
    t.match(json, { isSafe: false, isCompatible: false })
    t.equal(json.reviews[0].comparisons[0].backward.canRead, false)
  },
)

t.test('a directory has its new, deleted and renamed schemas', async (t) => {
  const fields = Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`field${i}`, 'long']))
  const user = (id: string) => JSON.stringify(record('User', { id, ...fields }), null, 2)
  const { root, file, path, git, commit } = repository(t, {
    'user.avsc': user('long'),
    'gone.avsc': record('Gone', {}),
    'order.avsc': record('Order', { total: 'Money' }),
    'money.avsc': record('Money', { cents: 'int' }),
    'package.json': '{"name":"no schema"}',
  })
  git('switch', '--quiet', '--create', 'change')
  renameSync(path('user.avsc'), path('person.avsc'))
  file('person.avsc', user('int'))
  rmSync(path('gone.avsc'))
  commit()
  file('money.avsc', record('Money', { cents: 'long' }))
  file('fresh.proto', money('int64'))
  const { out, code } = await check('--against', 'main', root)
  t.match(out, /order.avsc is compatible with main:order.avsc/)
  t.match(out, /person.avsc is not compatible with main:user.avsc/)
  t.match(
    out,
    /Not compared: \S*fresh.proto is new.\nNot compared: \S*gone.avsc is deleted.\nSince main: 3 changed/,
  )
  t.equal(code, 1)
})

t.test('an ignored import is reported, and a link is followed', async (t) => {
  const { file, path, commit } = repository(t, {
    'real/order.txt': ORDER,
    'vendor/shop/money.proto': money('int64'),
  })
  symlinkSync('real/order.txt', path('order.proto'))
  commit()
  file('real/order.txt', ORDER.replace('= 1', '= 2'))
  const { out, code } = await check(
    '--against',
    'main',
    path('order.proto'),
    '--proto-path',
    path('vendor'),
  )
  t.match(out, /written as number 1 and read as number 2/)
  t.match(out, /Not compared: the import \S*money.proto is not in main/)
  t.equal(code, 1)
})

t.test('a branch is not blamed for later changes of its target', async (t) => {
  const { root, file, git, commit } = repository(t, { 'money.proto': money('int32') })
  git('branch', 'change')
  file('money.proto', money('int64'))
  commit()
  git('switch', '--quiet', 'change')
  t.match(await check('--against', 'main', root), { out: /0 changed schemas/, code: 0 })
  file('money.proto', money('int32').replace('units', 'cents'))
  t.match(await check('--against', 'main', root), {
    out: /Check the meaning.*money.proto/,
    code: 0,
  })
})

t.test('a change fails only for the invalid files that it has edited or broken', async (t) => {
  const { root, file } = repository(t, {
    'broken.avsc': '{',
    'repaired.proto': 'message {',
    'shop/order.proto': ORDER,
    'shop/money.proto': money('int64'),
  })
  const all = () => check('--against', 'main', root)
  file('repaired.proto', proto('message M {}'))
  t.match(await all(), {
    out: /Not compared: main:broken.avsc.*\nNot compared: main:repaired/,
    code: 0,
  })
  file('shop/money.proto', proto('message Price { int64 units = 1; }'))
  await t.rejects(all(), /order.proto: .*Money/)
  file('broken.avsc', '{{')
  await t.rejects(all(), /broken.avsc: Invalid schema/)
})

t.test('a failure is listed apart from the other findings', async (t) => {
  const file = fileWriter(t)
  const old = file('old.proto', proto('message M { int64 a = 1; int64 b = 2; }'))
  const { out } = await check(
    old,
    file('new.proto', proto('message M { string a = 1; int64 c = 2; }')),
  )
  t.match(out, /No:\n.*M.a .*\n.*\n {2}Also check:\n.*Number 2/)
})

t.test('nothing passes without a comparison', async (t) => {
  const { root, path } = repository(t, { 'a.proto': money('int64'), 'docs/index.md': '' })
  await t.rejects(check('--against', 'origin/main', root), /no revision origin\/main.*fetch/s)
  await t.rejects(check('--against', 'main', path('b.proto')), /b.proto: no such file/)
  await t.rejects(check('--against', 'main', path('docs')), /has no .avsc, .proto/)
  await t.rejects(check('--against', 'main', root, dirname(root)), /outside the git repository/)
  await t.rejects(check('--against', 'main', root, '--if-exists'), /requires a subject/)
  await t.rejects(check(path('a.proto')), /add --against REVISION/)
})

t.test('each of two files takes its imports from its own tree', async (t) => {
  const file = fileWriter(t)
  const [old, edited] = [file('old/shop/order.proto', ORDER), file('new/shop/order.proto', ORDER)]
  const newRoot = dirname(dirname(file('new/shop/money.proto', money('string'))))
  await t.rejects(check(old, edited), /old versions of its imports.*--against REVISION/)
  t.match(await check(old, edited, '--proto-path', newRoot), {
    out: /Not compared: both schemas import the same file, \S*new\/shop\/money.proto/,
    code: 0,
  })
  const oldRoot = dirname(dirname(file('old/shop/money.proto', money('int64'))))
  for (const root of [oldRoot, newRoot])
    t.match(await check(old, edited, '--proto-path', root), {
      out: /^(?!.*Not compared)/s,
      code: 1,
    })
})
