/** Text styles for the terminal. */
export interface Paint {
  readonly title: (text: string) => string
  readonly faint: (text: string) => string
  readonly good: (text: string) => string
  readonly bad: (text: string) => string
}

const escaped =
  (code: number) =>
  (text: string): string =>
    `\x1b[${code}m${text}\x1b[0m`

const colours: Paint = {
  title: escaped(1),
  faint: escaped(2),
  good: escaped(32),
  bad: escaped(31),
}

const same = (text: string): string => text
export const plain: Paint = { title: same, faint: same, good: same, bad: same }

/** Selects colours for a terminal, unless they are disabled (https://no-color.org). */
export const paintFor = (
  isTerminal: boolean,
  { NO_COLOR }: Readonly<Record<string, string | undefined>>,
): Paint => (isTerminal && !NO_COLOR ? colours : plain)
