import com.sun.net.httpserver.*;
import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.*;

/** Writes to all nodes and reads from one; the last writer wins. The arguments are the other nodes. */
public class Server {
    static final ConcurrentMap<String, String> records = new ConcurrentHashMap<>(); // "stamp key value ."
    static FileOutputStream log;

    public static void main(String[] peers) throws IOException {
        log = new FileOutputStream("/data/kv.log", true);
        try (var dir = java.nio.channels.FileChannel.open(Path.of("/data"))) { dir.force(true); }
        new String(Files.readAllBytes(Path.of("/data/kv.log"))).lines().filter(r -> r.matches("\\d+ \\S+ \\S* \\.")).forEach(Server::apply);
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", x -> {
            var answer = serve(x.getRequestMethod(), x.getRequestURI().getRawPath(), new String(x.getRequestBody().readAllBytes()), peers).getBytes();
            x.sendResponseHeaders(200, answer.length == 0 ? -1 : answer.length);
            try (x) { if (answer.length > 0) x.getResponseBody().write(answer); }
        });
        server.start();
    }

    static String serve(String method, String key, String body, String[] peers) throws IOException {
        if (method.equals("GET")) return records.getOrDefault(key, "0 key  .").split(" ")[2];
        boolean fromPeer = method.equals("POST");
        var record = fromPeer ? body : ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()) + " " + key + " " + body + " .";
        log.write(("\n" + record).getBytes());
        log.getFD().sync();
        apply(record);
        if (!fromPeer) for (var peer : peers) send(peer, record);
        return "";
    }

    static void apply(String record) { records.merge(record.split(" ")[1], record, (a, b) -> a.compareTo(b) > 0 ? a : b); }

    static void send(String peer, String record) throws IOException {
        var c = URI.create("http://" + peer + ":8080/").toURL().openConnection();
        c.setConnectTimeout(500);
        c.setReadTimeout(500);
        c.setDoOutput(true);
        c.getOutputStream().write(record.getBytes());
        c.getInputStream().close();
    }
}
