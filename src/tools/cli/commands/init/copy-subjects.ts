// Tries the subjects that `samsa init --from` and `samsa clone` copy in a temporary registry.

import { silentLogger } from '../../../../env/logger.ts'
import { systemClocks } from '../../../../env/time/clock.ts'
import {
  type CopiedSubject,
  inReferenceOrder,
  registerWithId,
} from '../../../record-io/schemas/schema-copy.ts'
import type { Note } from '../../../record-io/schemas/subject-history.ts'
import { SchemaRegistry } from '../../../schema-registry/registry.ts'
import { isRejection } from '../../../schema-registry/registry-error.ts'
import { referredSubject } from '../../../schema-registry/state/subject-name.ts'
import { startTrial } from '../../start/trial-start.ts'

/** Omits the versions that samsa's registry would reject. */
export async function loadableSubjects(
  subjects: readonly CopiedSubject[],
  note: Note,
): Promise<CopiedSubject[]> {
  if (subjects.length === 0) return []
  const broker = await startTrial({})
  const trial = new SchemaRegistry({
    brokers: () => broker.parts.usable,
    clocks: systemClocks,
    logger: silentLogger,
  })
  try {
    return await withoutRejected(trial, subjects, note)
  } finally {
    await trial.close()
    await broker.close()
  }
}

/** @param trial an empty registry */
async function withoutRejected(
  trial: SchemaRegistry,
  subjects: readonly CopiedSubject[],
  note: Note,
): Promise<CopiedSubject[]> {
  const rejected = new Set<string>()
  const names = new Set(subjects.map(({ name }) => name))
  for (const schema of inReferenceOrder(subjects)) {
    const { subject, version, references } = schema
    try {
      await registerWithId(trial, subject, schema)
    } catch (error) {
      if (!isRejection(error)) throw error
      const cause = references.find((each) => {
        const name = referredSubject(subject, each.subject)
        return !names.has(name) || rejected.has(`${each.version} ${name}`)
      })
      let reason = `samsa rejects it: ${error.message}`
      if (cause !== undefined) {
        reason = names.has(referredSubject(subject, cause.subject))
          ? `it references an omitted version of ${cause.subject}`
          : `it references ${cause.subject}, which the registry lacks or denies. Grant Read on that subject`
      }
      note(
        `warning: omitted version ${version} of the subject ${subject}, so its records cannot be decoded: ${reason}`,
      )
      rejected.add(`${version} ${subject}`)
    }
  }
  return subjects
    .map(({ versions, ...subject }) => ({
      ...subject,
      versions: versions.filter(({ version }) => !rejected.has(`${version} ${subject.name}`)),
    }))
    .filter(({ versions }) => versions.length > 0)
}
