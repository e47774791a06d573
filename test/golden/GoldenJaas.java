import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.config.types.Password;
import java.util.*;
/**
 * Prints how Apache Kafka parses sasl.jaas.config values: the login module or the error message.
 *
 * <p>java -cp "$KAFKA_HOME/*" test/golden/GoldenJaas.java > test/golden/jaas.jsonl
 */
public class GoldenJaas {
  static String quote(String s) {
    StringBuilder b = new StringBuilder("\"");
    for (char c : s.toCharArray()) {
      boolean plain = c >= 32 && c <= 126 && c != '"' && c != '\\';
      b.append(plain ? String.valueOf(c) : String.format("\\u%04x", (int) c));
    }
    return b.append('"').toString();
  }

  public static void main(String[] args) throws Exception {
    String prefix = "a.B required ";
    String[] texts = {
      prefix + "user_alice=\"secret\";",
      "a.B\n  required\n  username=\"x\"\n  password='y';",
      prefix + "x=\"a\\\"b\" y='it\\'s' z=\"\\\\ \\t\\101\\5\\8\\q\\777\";",
      prefix + "x=abc;", prefix + "x=123;", prefix + "x=a123.b-c_d$;", prefix + "x=-;", prefix + "x=_a;", prefix + "x=1a;",
      prefix + "x=\"a b;c=d\" ;", prefix + "x = \"a\" y=\"b\";", prefix + "x=\"a\"", prefix + "x=\"a\";;", prefix + "x=\"a\"; c.D optional;",
      "a.B REQUIRED;", "a.B sufficient;", "a.B wrong x=y;", "a.B", "a.B;", "", "  ", "// c\n" + prefix + "// d\n x=\"a\" /* e */ y=\"b\";",
      prefix + "x=/path;", prefix + "x=\"/path\";", prefix + "x=a/b y=c;", prefix + "x=\"a\nb\";", prefix + "# c\n x=\"a\";", prefix + "x;", prefix + "x=;", prefix + "x=\"\";", prefix + "=\"a\";", prefix + "x=\"a\" x=\"b\";", prefix + "x=\u00e4\u4e2d;", prefix + "\"x y\"=\"a\";", prefix + "x=true debug=false;", prefix + "x=a@b;", prefix + "x=a:b;", prefix + "x=\"a\\\nb\";", "\"a.B\" \"required\" x=\"y\";", prefix + "x=\"${a}\";", prefix + "user_a.b=\"c\";", prefix + "user_a@b=\"c\";", prefix + "user_1=\"c\";", prefix+"x=\"a", prefix+"x=\"\\\\d\";", prefix + "x=a,y=b;"
    };
    for (String text : texts) {
      String result;
      try {
        var e = JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(text))).configurationEntries().get(0);
        StringJoiner options = new StringJoiner(", ", "{", "}");
        new TreeMap<String, Object>(e.getOptions()).forEach((k, v) -> options.add(quote(k) + ": " + quote((String) v)));
        result = "{\"name\": " + quote(e.getLoginModuleName()) + ", \"options\": " + options + "}";
      } catch (Throwable e) { result = quote(String.valueOf(e.getMessage())); }
      System.out.println("[" + quote(text) + ", " + result + "]");
    }
  }
}
