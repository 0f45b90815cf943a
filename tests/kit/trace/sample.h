// sample.h: shared test data and helpers. In the sample trace, a get
// misses a put that was acknowledged too early.
#pragma once

#include <cstddef>
#include <string>

namespace judge
{

const char kStaleGet[] =
    R"({"trace":1,"world":"isolated","test":"Register.Sees","seed":"0x2a",)"
    R"("case":3,"program":"register","nodes":[1,2],"n":2,"r":1,"w":2,)"
    R"("page":"lab2.html#b"})"
    "\n"
    R"({"i":0,"t":0,"e":"open","n":1,"code":0})"
    "\n"
    R"({"i":1,"t":0,"e":"open","n":2,"code":0})"
    "\n"
    R"({"i":2,"t":1000,"e":"invoke","op":0,"client":0,"n":1,"do":"put",)"
    R"("key":"x","value":"b"})"
    "\n"
    R"({"i":3,"t":1000,"e":"request","n":1,"op":0,"request":1})"
    "\n"
    R"({"i":4,"t":1000,"e":"put","n":1,"key":"kx",)"
    R"("value":"\\x00\\x00\\x00\\x01b"})"
    "\n"
    R"({"i":5,"t":1000,"e":"sync","n":1})"
    "\n"
    R"({"i":6,"t":1000,"e":"send","n":1,"to":2,"m":1,"kind":"store",)"
    R"("operation":1,"key":"x","version":"1.1","value":"b"})"
    "\n"
    R"({"i":7,"t":1000,"e":"copy","m":2,"of":1})"
    "\n"
    R"({"i":8,"t":1000,"e":"lose","m":1,"why":"loss"})"
    "\n"
    R"({"i":9,"t":1000,"e":"timer","n":1,"timer":1,"after_ms":50,"kind":1,)"
    R"("arg":1})"
    "\n"
    R"({"i":10,"t":1000,"e":"send","n":1,"to":1,"m":3,"kind":"store",)"
    R"("operation":1,"key":"x","version":"1.1","value":"b"})"
    "\n"
    R"({"i":11,"t":1100,"e":"recv","n":1,"from":1,"m":3})"
    "\n"
    R"({"i":12,"t":1100,"e":"send","n":1,"to":1,"m":4,"kind":"stored",)"
    R"("operation":1,"key":"x","version":"1.1"})"
    "\n"
    R"({"i":13,"t":1200,"e":"recv","n":1,"from":1,"m":4})"
    "\n"
    R"({"i":14,"t":1200,"e":"reply","n":1,"op":0,"request":1,"code":0,)"
    R"("values":[]})"
    "\n"
    R"({"i":15,"t":1200,"e":"return","op":0,"client":0,"code":0,"values":[]})"
    "\n"
    R"({"i":16,"t":1300,"e":"crash","n":1,"lost":0})"
    "\n"
    R"({"i":17,"t":2000,"e":"invoke","op":1,"client":1,"n":2,"do":"get",)"
    R"("key":"x"})"
    "\n"
    R"({"i":18,"t":2000,"e":"request","n":2,"op":1,"request":2})"
    "\n"
    R"({"i":19,"t":2000,"e":"send","n":2,"to":2,"m":5,"kind":"read?",)"
    R"("operation":1,"key":"x"})"
    "\n"
    R"({"i":20,"t":2100,"e":"recv","n":2,"from":2,"m":5})"
    "\n"
    R"({"i":21,"t":2100,"e":"send","n":2,"to":2,"m":6,"kind":"value",)"
    R"("operation":1,"key":"x"})"
    "\n"
    R"({"i":22,"t":2200,"e":"recv","n":2,"from":2,"m":6})"
    "\n"
    R"({"i":23,"t":2200,"e":"reply","n":2,"op":1,"request":2,"code":0,)"
    R"("values":[]})"
    "\n"
    R"({"i":24,"t":2200,"e":"return","op":1,"client":1,"code":0,"values":[]})"
    "\n"
    R"({"i":25,"t":2200,"e":"violation","rule":"Register.Sees",)"
    R"("text":"get x (op 1) found nothing.","ops":[0,1],"n":2})"
    "\n"
    R"({"i":26,"t":2500,"e":"recv","n":2,"from":1,"m":2})"
    "\n"
    R"({"i":27,"t":2500,"e":"note","n":2,"text":"too late"})"
    "\n";

// Counts the occurrences of `part` in `text`.
inline size_t Times(const std::string &text, const std::string &part)
{
    size_t times = 0;

    for (size_t at = text.find(part); at != std::string::npos;
         at = text.find(part, at + 1))
        times++;
    return times;
}

} // namespace judge
