package samsa;

/** Thrown when the broker rejects a request or a wait times out. */
public final class SamsaException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The control API's error code, or null. */
  final String code;

  SamsaException(String message) {
    this(message, (String) null);
  }

  SamsaException(String message, String code) {
    super(message);
    this.code = code;
  }

  SamsaException(String message, Throwable cause) {
    super(message, cause);
    this.code = null;
  }
}
