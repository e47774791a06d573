// `samsa schemas check --against`.

import { relative } from 'node:path'
import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { isNamedDirectory, namedPathType, readNamedFile } from '../../../../env/disk/host-files.ts'
import { git } from '../../../../env/process/git.ts'
import { plural } from '../../../../util/format.ts'
import { MAX_SCHEMA_MIB } from '../../../embedded/seed/schema-files.ts'
import { directoryOf } from '../../../embedded/seed/seed-storage.ts'
import type { Formats } from '../../../schema-registry/formats.ts'
import type { CompatibilityLevel } from '../../../schema-registry/model.ts'
import { reviewChange } from '../../../schema-registry/review.ts'
import { directionsOf, type Review } from '../../../schema-registry/review-model.ts'
import { reviewLines } from '../../../schema-registry/review-text.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import { escapeControls } from '../../terminal/terminal.ts'
import { isInvalid, type SchemaFile } from '../common/schema-file.ts'
import { type checkOptions, loadFile } from './options.ts'
import { Revision } from './revision.ts'

type CheckCall = CommandContext<typeof checkOptions>

interface Check {
  readonly call: CheckCall
  readonly formats: Formats
  readonly level: CompatibilityLevel
  readonly revision: Revision
}

interface Results {
  readonly reviews: Review[]
  readonly unchanged: string[]
  readonly added: string[]
  readonly deleted: string[]
  /** The errors of the old files that are no valid schemas. */
  readonly invalid: string[]
  /** The imports that are not in the revision. */
  readonly sharedImports: Set<string>
}

const shown = (path: string): string => relative('', path).replaceAll('\\', '/')

export async function checkRevision(
  call: CheckCall,
  formats: Formats,
  level: CompatibilityLevel,
): Promise<CommandOutput> {
  const first = absolutePath(call.args[0]!)
  const directory = isNamedDirectory(first) ? first : directoryOf(first)
  const revision = new Revision(
    call.value('against')!,
    isNamedDirectory(directory) ? directory : '.',
  )
  const paths = new Set(call.args.flatMap((each) => schemaFilesOf(call, revision, each)))
  const results: Results = {
    reviews: [],
    unchanged: [],
    added: [],
    deleted: [],
    invalid: [],
    sharedImports: new Set(),
  }
  const present = [...paths].filter((path) => namedPathType(path) === 'file')
  const continued = new Set(present.map((path) => revision.earlierPathOf(path)))
  results.deleted.push(...[...paths.difference(continued.union(new Set(present)))].map(shown))
  for (const path of present) await checkFile({ call, formats, level, revision }, path, results)
  return outputOf(call, results, level)
}

async function checkFile(check: Check, path: string, results: Results): Promise<void> {
  const { call, formats, level, revision } = check
  const earlierPath = revision.earlierPathOf(path)
  if (earlierPath === undefined) {
    results.added.push((await loadFile(call, formats, shown(path))).name)
    return
  }
  const edited = await orInvalid(loadFile(call, formats, shown(path)))
  const old = await orInvalid(
    loadFile(call, formats, earlierPath, {
      ...(!(edited instanceof Error) && { byDefault: edited.schemaType }),
      tree: { storage: revision, name: revision.nameOf(earlierPath) },
    }),
  )
  // A change cannot be blamed for a file that was invalid before, unless it has edited it.
  const isUnedited = () => revision.read(earlierPath, MAX_SCHEMA_MIB)?.equals(readNamedFile(path))
  if (edited instanceof Error && !(old instanceof Error && isUnedited())) throw edited
  if (old instanceof Error || edited instanceof Error) {
    results.invalid.push((old as Error).message)
    return
  }
  for (const each of old.importPaths) {
    if (!revision.files.has(absolutePath(each))) results.sharedImports.add(shown(each))
  }
  if (JSON.stringify(old.source) === JSON.stringify(edited.source))
    results.unchanged.push(edited.name)
  else results.reviews.push(await reviewChange(formats, edited, [old], level))
}

/** Returns the error of an invalid schema. A missing Protobuf import is still thrown, because an option can supply it. */
const orInvalid = (loading: Promise<SchemaFile>): Promise<SchemaFile | Error> =>
  loading.catch((error: Error) => (isInvalid(error.cause) ? error : Promise.reject(error)))

/** Returns the schema files of an argument, in the working tree and in the revision. */
function schemaFilesOf(call: CheckCall, revision: Revision, argument: string): string[] {
  const path = absolutePath(argument)
  if (!revision.contains(path)) throw new Error(`${argument} is outside the git repository`)
  if (revision.files.has(path) || namedPathType(path) === 'file') return [path]
  const prefix = path.replace(/\/?$/, '/')
  const untracked = isNamedDirectory(path)
    ? git(path, ['ls-files', '-z', '--others', '--exclude-standard']).toString().split('\0')
    : []
  // Most .json files are no schemas.
  const extensions = call.isGiven('type')
    ? /\.(avsc|proto|json)$/i
    : /\.(avsc|proto|schema\.json)$/i
  const files = [...revision.files, ...revision.tracked, ...untracked.map((each) => prefix + each)]
  const found = files.filter((each) => each.startsWith(prefix) && extensions.test(each))
  if (found.length > 0) return found.sort()
  if (!isNamedDirectory(path)) throw new Error(`${argument}: no such file or directory`)
  throw new Error(
    `${argument} has no .avsc, .proto or .schema.json file. Name the files of other schemas, as in ${argument.replace(/\/?$/, '/')}*.json`,
  )
}

function outputOf(call: CheckCall, results: Results, level: CompatibilityLevel): CommandOutput {
  const { reviews, unchanged, added, deleted } = results
  const against = call.value('against')!
  const breaking = reviews.filter(({ isSafe }) => !isSafe).map((review) => review.new)
  const doubtful = reviews.filter(
    ({ isSafe, comparisons }) =>
      isSafe && directionsOf(level).some((each) => comparisons[0]![each].findings.length > 0),
  )
  const sharedImports = [...results.sharedImports]
  const lines = [
    ...reviews.flatMap((review) => [...reviewLines(review), '']),
    ...added.map((file) => `Not compared: ${file} is new.`),
    ...deleted.map((file) => `Not compared: ${file} is deleted.`),
    ...results.invalid.map((message) => `Not compared: ${message}`),
    ...sharedImports.map((file) => `Not compared: the import ${file} is not in ${against}.`),
    `Since ${against}: ${reviews.length} changed ${plural(reviews.length, 'schema')}, ${unchanged.length} unchanged.`,
    ...doubtful.map((review) => `Check the meaning of the changes in ${review.new}.`),
    breaking.length === 0
      ? `No change breaks consumers at the level ${level}.`
      : `Consumers break at the level ${level}: ${breaking.join(', ')}`,
  ]
  const isSafe = breaking.length === 0
  if (!isSafe) call.setExitCode?.(1)
  const isCompatible = reviews.every((review) => review.isCompatible)
  const json = { isSafe, isCompatible, level, ...results, sharedImports }
  return { json, lines: lines.map(escapeControls) }
}
