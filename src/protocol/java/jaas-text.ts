const ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '"': '\\"',
  '\n': '\\n',
  '\r': '\\r',
}

/**
 * `sasl.jaas.config` with one login module, whatever characters the values have.
 *
 * @param module name of its Java class
 */
export function jaasText(module: string, options: Readonly<Record<string, string>>): string {
  const texts = Object.entries(options).map(
    ([name, value]) => ` ${optionName(name)}="${quoted(value)}"`,
  )
  return `${module} required${texts.join('')};`
}

const quoted = (text: string): string => text.replace(/[\\"\n\r]/g, (char) => ESCAPES[char]!)

/** Quotes a name that is not a single JAAS word, such as `user_alice@example.com`. */
const optionName = (name: string): string =>
  /^[a-z][\w.-]*$/i.test(name) ? name : `"${quoted(name)}"`
