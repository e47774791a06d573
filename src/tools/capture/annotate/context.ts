/** Default limit on the annotations of one frame, including nested ones. */
export const DEFAULT_MAX_ANNOTATIONS = 10_000
/** Default limit on the decompressed bytes of one frame. */
export const DEFAULT_MAX_OPENED_BYTES = 16 * 1024 * 1024

/** State shared by the annotations of one frame: the remaining budgets and the topic name lookup. */
export interface Context {
  /** The remaining number of annotations. */
  annotations: number
  /** The remaining number of decompressed bytes. */
  openedBytes: number
  /** Resolves a topic id, if it is known. */
  readonly topicName: (id: string) => string | undefined
}

export interface ContextOptions {
  readonly maxAnnotations?: number
  readonly maxOpenedBytes?: number
  readonly topicName?: (id: string) => string | undefined
}

export function contextOf(options: ContextOptions = {}): Context {
  return {
    annotations: options.maxAnnotations ?? DEFAULT_MAX_ANNOTATIONS,
    openedBytes: options.maxOpenedBytes ?? DEFAULT_MAX_OPENED_BYTES,
    topicName: options.topicName ?? (() => undefined),
  }
}
