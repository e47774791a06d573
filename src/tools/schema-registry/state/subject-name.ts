/** The context of unqualified subjects. */
export const DEFAULT_CONTEXT = '.'
/** The context whose settings apply to every context without its own. */
export const GLOBAL_CONTEXT = '.__GLOBAL'

/** A subject in its context: `:.context:subject`, or `subject` in the default one. */
export interface SubjectName {
  /** Starts with a dot. */
  readonly context: string
  /** Empty for the context itself. */
  readonly name: string
}

export function parseSubject(text: string): SubjectName {
  if (!text.startsWith(':.')) return { context: DEFAULT_CONTEXT, name: text }
  const end = text.indexOf(':', 1)
  if (end < 0) return { context: text.slice(1), name: '' }
  return { context: text.slice(1, end), name: text.slice(end + 1) }
}

export function subjectText({ context, name }: SubjectName): string {
  return context === DEFAULT_CONTEXT ? name : `:${context}:${name}`
}

/** Returns the canonical name of a subject: `:.:a` becomes `a`. */
export const normalizeSubject = (text: string): string => subjectText(parseSubject(text))

export const contextOf = (subject: string): string => parseSubject(subject).context

/** Formats a context as a subject prefix. The default context is ''. */
export const contextText = (context: string): string => subjectText({ context, name: '' })

/** Resolves a referenced subject. An unqualified one is in the context of the referrer. */
export function referredSubject(referrer: string, subject: string): string {
  const { context, name } = parseSubject(subject)
  return context === DEFAULT_CONTEXT ? subjectText({ context: contextOf(referrer), name }) : subject
}
