// Checks how the files around the working directory assign brokers and data to projects.
import { realpathSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type Test, t } from '#tap'
import { PROJECT_MARKER_FILE, SEED_RECORD_FILE } from '../../../../../src/storage/file-names.ts'
import type { BrokerState } from '../../../../../src/tools/cli/discovery/broker-record.ts'
import {
  listMarkedDirectories,
  readMarker,
} from '../../../../../src/tools/cli/discovery/data-directory.ts'
import { otherOwnerOf, ownerOf } from '../../../../../src/tools/cli/discovery/ownership.ts'
import {
  describeIgnoredFiles,
  findProject,
  possibleDataDirectories,
} from '../../../../../src/tools/cli/discovery/project-discovery.ts'
import { areSiblingWorktrees } from '../../../../../src/tools/cli/discovery/worktrees.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { directoryWith } from '../../../../support/files.ts'

const FILE = 'samsa.config.yaml'
const marked = (data: string, file: string | null = null) => ({
  [`${data}/${PROJECT_MARKER_FILE}`]: JSON.stringify({ file }),
})
const WORKTREES = {
  'main/.git/worktrees/side/HEAD': '',
  'main/src/a': '',
  'side/.git': 'gitdir: ../main/.git/worktrees/side\n',
  'other/.git/HEAD': '',
}

/** Creates the files. @returns a function that makes a path absolute */
function create(t: Test, files: Record<string, string>): (path: string) => string {
  const previous = process.cwd()
  const root = realpathSync(directoryWith(t, files))
  t.teardown(() => process.chdir(previous))
  return (path) => join(root, path)
}

t.test(
  'a project is found by its file or its data, up to the root of the repository',
  async (t) => {
    const at = create(t, {
      [`file/${FILE}`]: '',
      'file/src/a': '',
      'file/nested/.git/HEAD': '',
      'repo/.git/HEAD': '',
      'repo/src/a': '',
      'repo/plain/samsa-data/a': '',
      ...marked('repo/elsewhere', FILE),
      ...marked('home/samsa-cluster'),
      'home/src/a': '',
      ...marked('named/samsa-data', 'other.yaml'),
      ...marked('unlisted/elsewhere'),
    })
    const expected = {
      'file/src': 'file',
      'file/nested': undefined,
      'repo/src': 'repo',
      'repo/plain': undefined,
      home: 'home',
      'home/src': undefined,
      named: undefined,
      unlisted: undefined,
    }
    for (const [start, project] of Object.entries(expected)) {
      t.equal(findProject(at(start))?.directory, project && at(project), start)
    }
  },
)

t.test('a data directory is marked by its file, or by the files of release 0.7.0', async (t) => {
  const at = create(t, {
    ...marked('marked'),
    ...marked('marked.old-20260101T000000'),
    [`damaged/${PROJECT_MARKER_FILE}`]: '{',
    [`wrong/${PROJECT_MARKER_FILE}`]: '{"file":1}',
    [`old/${SEED_RECORD_FILE}`]: '',
    'old/.gitignore': '*\n',
    [`old-cluster/broker-0/${SEED_RECORD_FILE}`]: '',
    'old-cluster/.gitignore': '*\n',
    [`seeded/${SEED_RECORD_FILE}`]: '',
    'ignored/.gitignore': '*\n',
  })
  const names = listMarkedDirectories(at('')).map((path) => relative(at(''), path))
  t.strictSame(names.sort(), ['marked', 'old', 'old-cluster'])
  t.strictSame(readMarker(at('old')), { file: FILE })
})

t.test("the key `directory` comes before the default places of a project's data", async (t) => {
  const at = create(t, { [FILE]: 'directory: own\n' })
  const found = await possibleDataDirectories({ directory: at(''), file: at(FILE) })
  t.strictSame(found, ['own', 'samsa-data', 'samsa-cluster'].map(at))
})

t.test('ignored project files are named', async (t) => {
  const at = create(t, {
    [FILE]: '',
    'samsa.config.yml': '{}',
    'src/samsa.config.override.yaml': '',
  })
  process.chdir(at('src'))
  assertMatch(t, describeIgnoredFiles(), [
    /override\.yaml, because there is no samsa\.config\.yaml beside it$/,
    /samsa\.config\.yml, because samsa\.config\.yaml takes precedence$/,
  ])
})

t.test('only the worktrees of one repository are siblings', async (t) => {
  const at = create(t, WORKTREES)
  const siblings = ['main', 'side', 'other', ''].filter((each) =>
    areSiblingWorktrees(at('main/src'), at(each)),
  )
  t.strictSame(siblings, ['side'])
})

t.test('a broker belongs to its project file, or else to its data', async (t) => {
  const at = create(t, { ...WORKTREES, [`main/${FILE}`]: '', [`other/${FILE}`]: '' })
  const broker = (file: string | undefined, data: string | undefined, more = {}) =>
    ({
      directories: data === undefined ? null : [at(data)],
      workingDirectory: at('main'),
      project: { directory: at('main'), file: file && at(`main/${file}`) },
      ...more,
    }) as unknown as BrokerState
  t.equal(ownerOf(broker(FILE, 'other/samsa-data'))?.path, at('main'))
  t.equal(ownerOf(broker('ci.yaml', undefined))?.path, at('main/ci.yaml'))
  t.equal(ownerOf(broker(undefined, 'other/samsa-data'))?.path, at('other'))
  t.equal(ownerOf(broker(undefined, 'other/data'))?.path, at('main'))
  t.equal(ownerOf(broker(undefined, 'data', { project: undefined }))?.path, at('data'))
  t.equal(ownerOf(broker(undefined, undefined, { project: undefined })), undefined)

  const foreignIn = (state: BrokerState, isDeleting = false): string[] =>
    ['', 'main', 'main/src', 'side', 'other'].filter((directory) => {
      process.chdir(at(directory))
      return otherOwnerOf(state, isDeleting) !== undefined
    })
  t.strictSame(foreignIn(broker(FILE, undefined)), ['side', 'other'])
  t.strictSame(foreignIn(broker(undefined, 'main/samsa-data')), ['side', 'other'])
  t.strictSame(foreignIn(broker(undefined, undefined)), [], 'it has nothing to lose')
  t.strictSame(foreignIn(broker('ci.yaml', undefined)), ['side', 'other'], 'main has started it')
  t.strictSame(foreignIn(broker(FILE, undefined, { workingDirectory: at('other') })), ['side'])
  t.strictSame(foreignIn(broker(FILE, undefined, { workingDirectory: at('side') })), ['other'])

  const deletes = (state: BrokerState): boolean => !foreignIn(state, true).includes('')
  t.notOk(deletes(broker(FILE, undefined)), 'outside a project')
  t.ok(deletes(broker(undefined, 'main/samsa-data')), 'it has no project file')
  t.ok(deletes(broker(FILE, undefined, { isForTests: true })), "it is a test's")
  t.ok(deletes(broker(FILE, undefined, { workingDirectory: at('') })), 'it was started there')
})
