import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Prints certificate principals as JSON lines: DER subjects with their RFC 2253 names, and the
 * results of {@code ssl.principal.mapping.rules} (null: no rule matches; error: invalid rules).
 *
 * <pre>
 * javac -cp "$KAFKA/libs/*" -d /tmp/golden test/golden/GoldenPrincipals.java
 * java -cp "/tmp/golden:$KAFKA/libs/*" GoldenPrincipals > test/golden/principals.jsonl
 * </pre>
 */
public final class GoldenPrincipals {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int SEED = 4;
    private static final int RANDOM_NAMES = 150;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int OID = 6;
    private static final int UTF8 = 12;
    private static final int PRINTABLE = 19;
    private static final int TELETEX = 20;
    private static final int IA5 = 22;
    private static final int UNIVERSAL = 28;
    private static final int BMP = 30;
    private static final int[] STRINGS = {UTF8, UTF8, UTF8, PRINTABLE, IA5, TELETEX, BMP};
    /**
     * The OIDs of CN, OU, O, L, ST, C, street, DC, UID, emailAddress, serialNumber, title and an
     * unknown attribute.
     */
    private static final String[] TYPES = {
        "550403", "55040b", "55040a", "550407", "550408", "550406", "550409", "0992268993f22c640119",
        "0992268993f22c640101", "2a864886f70d010901", "550405", "55040c", "2a0304"};
    private static final String[] PIECES = {
        "alice", "Example, Inc.", " ", "  ", "#", "=", "+", "a\"b", "\\", "<x>", ";", "\0", "Müller", "日本", "😀",
        "\r", "\n", "/", "'", "-1.5", "?", "@", "*", "_", "\u00a0"};

    private static final String NAME = "CN=kafka1.example.com,OU=ServiceUsers,O=Org,L=Town,C=DE";
    private static final String[] RULES = {
        "DEFAULT", "", " ", ",", "RULE:^CN=(.*?),.*$/$1/", "RULE:^CN=(.*?),.*$/$1/L", "RULE:^CN=(.*?),.*$/$1/U",
        "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),C=(.*?)$/$1@$2/L,DEFAULT", "RULE:^OU=(.*?)$/$1/,DEFAULT",
        "RULE:^OU=(.*?)$/$1/", "RULE:^CN=(.*?),(.*)$/$1@$3/", "RULE:^CN=(.*?),.*$/$10-$0/", "RULE:^.*$/x/",
        "RULE:^.*?OU=(\\w+)(,.*)?$/team-$1/L", "RULE:^CN=(\\w+)\\..*$/$1/U, RULE:^.*$/nobody/",
        "RULE:.*/a\\/b/", "RULE:.*/a\\$1/", "RULE:^CN=(.*?),.*$/$1", "RULE:^CN=(.*?),.*$", "RULE:^CN=([^,]*.*$/$1/",
        "DEFAULT,RULE:^CN=(.*?),.*$/$1/", "DEFAULTS", "DEFAULT/L", "RULE:^CN=(.*?),.*$/$1/L/g", "default",
        "RULE:^CN=(.*?),.*$/$1/X", "RULE:^cn=(.*?),.*$/$1/,RULE:(?i)^cn=(.*?),.*$/$1/", "RULE:.*/$/",
        "RULE:^CN=(?<name>.*?),.*$/${name}/", "RULE:.*//", "RULE:x*/y/", "\n  RULE:^CN=(.*?),.*$/$1/L ,\n  DEFAULT\n",
        "RULE:CN=kafka1/x/", "RULE:^CN=(\\p{Alnum}+).*$/$1/"};
    private static final String[] NAMES = {NAME, "CN=alice", "CN=a\\,b,O=x", "OU=team", ""};

    private GoldenPrincipals() {
    }

    public static void main(String[] args) throws Exception {
        name(value("550403", UTF8, "alice"));
        name(value("550403", UTF8, "alice"), value("55040b", UTF8, "a"), value("55040b", UTF8, "b"));
        name(concat(value("550403", UTF8, "alice"), value("0992268993f22c640101", UTF8, "7")), value("55040a", UTF8, "o"));
        name(value("2a864886f70d010901", IA5, "a@b.c"), value("550403", UTF8, "alice"));
        name(value("550403", UTF8, ""), value("550403", UNIVERSAL, "x"), value("550403", 2, "\5"), value("550403", 4, "x"));
        name();
        Random random = new Random(SEED);
        for (int i = 0; i < RANDOM_NAMES; i++) {
            byte[][] sets = new byte[1 + random.nextInt(4)][];
            for (int j = 0; j < sets.length; j++) {
                sets[j] = random(random);
                if (random.nextInt(5) == 0) sets[j] = concat(sets[j], random(random));
            }
            name(sets);
        }
        for (String rules : RULES) {
            for (String name : NAMES) map(rules, name);
        }
    }

    private static byte[] random(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) text.append(PIECES[random.nextInt(PIECES.length)]);
        return value(TYPES[random.nextInt(TYPES.length)], STRINGS[random.nextInt(STRINGS.length)], text.toString());
    }

    private static void name(byte[]... sets) throws Exception {
        byte[][] wrapped = new byte[sets.length][];
        for (int i = 0; i < sets.length; i++) wrapped[i] = der(SET, sets[i]);
        byte[] bytes = der(SEQUENCE, concat(wrapped));
        ObjectNode line = JSON.createObjectNode().put("der", Base64.getEncoder().encodeToString(bytes));
        try {
            line.put("name", new X500Principal(bytes).getName());
        } catch (RuntimeException e) {
            return;
        }
        System.out.println(JSON.writeValueAsString(line));
    }

    private static void map(String rules, String name) throws Exception {
        ObjectNode line = JSON.createObjectNode().put("rules", rules).put("name", name);
        try {
            line.put("mapped", SslPrincipalMapper.fromRules(rules).getName(name));
        } catch (java.io.IOException e) {
            line.putNull("mapped");
        } catch (RuntimeException e) {
            line.put("error", e.getClass().getSimpleName() + ": " + e.getMessage());
        }
        System.out.println(JSON.writeValueAsString(line));
    }

    private static byte[] value(String type, int tag, String text) {
        Charset charset = switch (tag) {
            case UTF8 -> StandardCharsets.UTF_8;
            case BMP -> StandardCharsets.UTF_16BE;
            case UNIVERSAL -> Charset.forName("UTF-32BE");
            case PRINTABLE, IA5 -> StandardCharsets.US_ASCII;
            default -> StandardCharsets.ISO_8859_1;
        };
        byte[] oid = java.util.HexFormat.of().parseHex(type);
        return der(SEQUENCE, concat(der(OID, oid), der(tag, text.getBytes(charset))));
    }

    private static byte[] der(int tag, byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length > 127) out.write(content.length > 255 ? 0x82 : 0x81);
        if (content.length > 255) out.write(content.length >> 8);
        out.write(content.length);
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] part : List.of(parts)) out.writeBytes(part);
        return out.toByteArray();
    }
}
