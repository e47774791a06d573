/** Reads numbers with a decimal comma or thousands separators, as spreadsheets write them. */

const MAX_LENGTH = 2000
/** One separator before three digits can mark either the thousands or the fraction. */
const AMBIGUOUS = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/
const WITH_POINT = /^[+-]?[1-9]\d{0,2}([,'\u2019 \xa0\u202f])\d{3}(\1\d{3})*(\.\d+)?$/
const WITH_COMMA =
  /^[+-]?(?:\d+,\d+(?:e[+-]?\d+)?|[1-9]\d{0,2}([.'\u2019 \xa0\u202f])\d{3}(\1\d{3})*(,\d+)?)$/i
const PLAIN = /^[+-]?\d*(\.\d*)?$/
const DIGITS_AND_SEPARATORS = /^[+-]?\d[\d.,]*$/

/** The numbers of one file. */
export class FormattedNumbers {
  /** The first number in which a point cannot be the decimal separator. */
  #withComma: string | undefined
  /** The first number such as `1.234`. Its point is decimal, unless the file has decimal commas. */
  #withUnclearPoint: string | undefined

  /**
   * Returns a number without thousands separators and with a decimal point. Other text is unchanged.
   *
   * @throws TypeError if the separators have no reading, or two
   */
  normalize(text: string): string {
    if (text.length > MAX_LENGTH) return text
    if (AMBIGUOUS.test(text)) {
      if (text.includes(',')) throw new TypeError(ambiguity(text, ','))
      this.#withUnclearPoint ??= text
      this.#requireOneReading()
    }
    if (PLAIN.test(text)) return text
    if (WITH_POINT.test(text)) return text.replace(/[^\d.+-]/g, '')
    if (WITH_COMMA.test(text)) {
      this.#withComma ??= text
      this.#requireOneReading()
      return text.replace(/[^\d,e+-]/gi, '').replace(',', '.')
    }
    if (!DIGITS_AND_SEPARATORS.test(text)) return text
    throw new TypeError(
      `"${text}" has a misplaced separator "${text.includes(',') ? ',' : '.'}". Write a number such as 1234.5`,
    )
  }

  #requireOneReading(): void {
    if (this.#withComma === undefined || this.#withUnclearPoint === undefined) return
    throw new TypeError(
      `the file has the number "${this.#withComma}", so ${ambiguity(this.#withUnclearPoint, '.')}`,
    )
  }
}

const ambiguity = (text: string, separator: string): string =>
  `the "${separator}" in "${text}" can be a thousands separator or a decimal separator. Write ${text.replace(separator, '')} or ${text}0`
