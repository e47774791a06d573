import { join } from 'node:path'
import { t } from '#tap'
import { SchemaFiles } from '../../../../../src/tools/embedded/seed/schema-files.ts'
import { diskStorage, memoryStorage } from '../../../../../src/tools/embedded/seed/seed-storage.ts'
import { parseYaml } from '../../../../../src/tools/embedded/seed/seed-yaml.ts'
import { parseYamlInThread } from '../../../../../src/tools/embedded/seed/threaded-yaml.ts'
import { printJson } from '../../../../../src/util/json.ts'
import { containing } from '../../../../support/assert-match.ts'
import { directoryWith } from '../../../../support/files.ts'

/** Resolves a seed that has a subject for each of `paths`, and returns the subjects that each one references. */
async function referencesOf(files: Record<string, string | object>, ...paths: string[]) {
  const contents = Object.entries(files).map(
    ([path, content]) =>
      [path, Buffer.from(typeof content === 'string' ? content : JSON.stringify(content))] as const,
  )
  const subjects = Object.fromEntries(paths.map((schema) => [schema, { versions: [{ schema }] }]))
  const resolved = await new SchemaFiles(subjects, '', memoryStorage(new Map(contents))).resolve()
  return paths.map((path) =>
    resolved[path]!.versions![0]!.references!.map(({ subject }) => subject),
  )
}

t.test('different files that are imported by one name get different subjects', async (t) => {
  const files = {
    'a/m.proto': 'import "c.proto";',
    'a/c.proto': 'message A {}',
    'b/m.proto': 'import "c.proto";',
    'b/c.proto': 'message B {}',
  }
  t.strictSame(await referencesOf(files, 'a/m.proto', 'b/m.proto'), [['c.proto'], ['c.proto-2']])
})

t.test('an Avro file with several used types is referenced once', async (t) => {
  const files = {
    'm.avsc': [
      { type: 'array', items: 'A' },
      { type: 'map', values: 'B' },
    ],
    'types.avsc': ['A', 'B'].map((name) => ({ type: 'fixed', name, size: 1 })),
  }
  t.strictSame(await referencesOf(files, 'm.avsc'), [['A']])
})

t.test('a JSON Schema imports only other files, by relative URIs', async (t) => {
  const anyOf = ['m.json#/a', '#/a', 'inner-id', '/root.json', 'b.json#/a'].map(($ref) => ({
    $ref,
  }))
  t.strictSame(
    await referencesOf({ 'm.json': { anyOf }, 'b.json': {}, '/root.json': {} }, 'm.json'),
    [['b.json']],
  )
})

t.test('both storages limit the size of a file', async (t) => {
  const content = Buffer.alloc(1024)
  const directory = directoryWith(t, { a: content })
  const path = join(directory, 'a')
  for (const storage of [diskStorage, memoryStorage(new Map([[path, content]]))]) {
    t.equal(storage.read(path, 1 / 1024)!.length, 1024)
    t.throws(() => storage.read(path, 1 / 1025), /a: the file exceeds the limit/)
  }
  t.throws(() => diskStorage.read(directory, 1), {
    name: 'TypeError',
    message: containing(`${directory}: `),
  })
})

t.test('YAML has the same values when a worker parses it', async (t) => {
  const text = 'topics: { a: { records: [{ key: 007, value: [0x10, 1.50, 9007199254740993] }] } }'
  const threaded = await parseYamlInThread(text)
  t.strictSame(threaded.json, (await parseYaml(text)).json)
  t.equal(threaded.outline()!.line(), 1)
  t.equal((await parseYamlInThread(`${text} # ${'x'.repeat(128 * 1024)}`)).outline(), undefined)
})

t.test('a merge key takes a mapping or a list of mappings', async (t) => {
  const { json } = await parseYaml('a: &a { x: 1 }\nb: &b [*a, { x: 2, y: 3 }]\nc: { <<: *b }')
  t.strictSame(JSON.parse(printJson(json)).c, { x: 1, y: 3 })
  await t.rejects(parseYaml('a: { <<: 1 }'), /merge key << must be a mapping/)
})
