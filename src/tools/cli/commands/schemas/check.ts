// `samsa schemas check`.

import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { isDescriptorPath, namedPathType } from '../../../../env/disk/host-files.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { shellQuote } from '../../../../util/shell-quote.ts'
import { directoryOf } from '../../../embedded/seed/seed-storage.ts'
import { Formats } from '../../../schema-registry/formats.ts'
import type { CompatibilityLevel } from '../../../schema-registry/model.ts'
import { unlessAbsent } from '../../../schema-registry/registry-error.ts'
import {
  DEFAULT_LEVEL,
  requireSubject,
  reviewChange,
  reviewSubject,
} from '../../../schema-registry/review.ts'
import type { Review } from '../../../schema-registry/review-model.ts'
import { reviewLines } from '../../../schema-registry/review-text.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import { escapeControls } from '../../terminal/terminal.ts'
import type { SchemaFile } from '../common/schema-file.ts'
import {
  type checkOptions,
  loadFile,
  loadForSubject,
  parseLevel,
  parseVersion,
  withStore,
} from './options.ts'

type CheckCall = CommandContext<typeof checkOptions>

/** The options that only a subject has. */
const SUBJECT_OPTIONS = ['schema-registry', 'bootstrap', 'command-config', 'reference'] as const

export async function checkSchema(call: CheckCall): Promise<CommandOutput> {
  const text = call.value('level')
  const level = text === undefined ? undefined : parseLevel(text)
  if (call.isGiven('against')) {
    const conflict = [...SUBJECT_OPTIONS, 'if-exists' as const].find(call.isGiven)
    if (conflict) throw new UsageError(`--${conflict} requires a subject, so omit it or --against`)
    const { checkRevision } = await import('./check-revision.ts')
    return withFormats((formats) => checkRevision(call, formats, level ?? DEFAULT_LEVEL))
  }
  if (call.args.length < 2 || call.args.length > 3) {
    throw new UsageError(
      'specify SUBJECT FILE [VERSION] or OLD_FILE FILE. To compare files with a git revision, add --against REVISION',
    )
  }
  if (comparesFiles(call))
    return withFormats((formats) => checkFiles(call, formats, level ?? DEFAULT_LEVEL))
  return withStore<typeof checkOptions>((_, store) => checkSubject(call, store, level))(call)
}

async function withFormats<T>(run: (formats: Formats) => Promise<T>): Promise<T> {
  const formats = new Formats()
  try {
    return await run(formats)
  } finally {
    await formats.close()
  }
}

/** The subject of an import has the name of its file, so an existing file can also be meant as a subject. */
function comparesFiles(call: CheckCall): boolean {
  const [old, edited, version] = call.args as [string, string, string?]
  if (version !== undefined || SUBJECT_OPTIONS.some(call.isGiven)) return false
  if (isDescriptorPath(old) || /\.avsc$|^\.{0,2}\//i.test(old)) return true
  return namedPathType(old) === 'file' && absolutePath(old) !== absolutePath(edited)
}

async function checkFiles(
  call: CheckCall,
  formats: Formats,
  level: CompatibilityLevel,
): Promise<CommandOutput> {
  if (call.has('if-exists')) throw new UsageError('--if-exists requires a subject')
  const [oldFile, file] = call.args as [string, string]
  const protoPathsOf = (own: string): string[] => [...parentsOf(own), ...call.values('proto-path')]
  const edited = await loadFile(call, formats, file, { protoPaths: protoPathsOf(file) })
  const old = await loadFile(call, formats, oldFile, {
    byDefault: edited.schemaType,
    protoPaths: protoPathsOf(oldFile),
    foreignAdvice: `The old file needs the old versions of its imports. To take them from git, run: samsa schemas check --against REVISION ${shellQuote(file)}`,
  })
  const review = await reviewChange(formats, edited, [old], level)
  if (!review.isSafe) call.setExitCode?.(1)
  return outputOf(review, [...new Set(old.importPaths).intersection(new Set(edited.importPaths))])
}

/** Returns the directories that contain a file, the nearest first. */
function parentsOf(file: string): string[] {
  const parents = [directoryOf(absolutePath(file))]
  while (directoryOf(parents.at(-1)!.slice(0, -1)) !== '')
    parents.push(directoryOf(parents.at(-1)!.slice(0, -1)))
  return parents
}

async function checkSubject(
  call: CheckCall,
  store: SchemaStore,
  level: CompatibilityLevel | undefined,
): Promise<CommandOutput> {
  const subject = call.args[0]!
  const version = parseVersion(call.args[2])
  const file = await loadForSubject(call, store)
  const existing = requireSubject(store.schemas, subject)
  if ((await unlessAbsent(existing)) === undefined) {
    const error: Error = await existing.catch((cause) => cause)
    if (!call.has('if-exists'))
      throw withAdvice(error, 'Nothing was compared. To accept a new subject, add --if-exists')
    const line = `Nothing was compared, because ${error.message}`
    const json = { isSafe: true, isCompatible: true, comparisons: [], messages: [line] }
    return { json, lines: [escapeControls(line)] }
  }
  const review = await reviewSubject(store, subject, file, { version, level })
  // Another registry can check only its own level, and only a schema whose references it has.
  const isDecidable = store.isRemote && level === undefined && file.imports.size === 0
  const decided = isDecidable ? await withRegistryVerdict(call, store, file, review) : review
  // A producer fails if its registry rejects the schema.
  if (!decided.isSafe || !decided.isCompatible) call.setExitCode?.(1)
  return outputOf(decided)
}

/** Lets another registry decide, because it will accept or reject the schema by its own rules. */
async function withRegistryVerdict(
  call: CheckCall,
  { schemas }: SchemaStore,
  { content }: SchemaFile,
  review: Review,
): Promise<Review> {
  const query = { normalize: call.has('normalize') }
  for (const { version } of review.comparisons) {
    const verdict = await schemas.compatibility(call.args[0]!, version!, content, query)
    if (verdict.isCompatible) continue
    if (!review.isCompatible) return review
    return { ...review, isCompatible: false, registryMessages: verdict.messages }
  }
  return review.isCompatible ? review : { ...review, isCompatible: true, registryMessages: [] }
}

/** @param sharedImports the files that both schemas import */
function outputOf(review: Review, sharedImports: readonly string[] = []): CommandOutput {
  const lines = [
    ...reviewLines(review),
    ...sharedImports.map((path) => `Not compared: both schemas import the same file, ${path}.`),
  ]
  const isPass = review.isSafe && review.isCompatible
  const messages = isPass ? [] : lines.filter(Boolean).map((line) => line.trim())
  return { json: { ...review, sharedImports, messages }, lines: lines.map(escapeControls) }
}
